package io.gleaner.coordinator.backend.slurm;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.WorkerBackend;
import io.gleaner.coordinator.backend.WorkerBackendContract;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.stream.StreamSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * The backend and its real batch script, with stand-ins for Slurm's programs and for the worker.
 */
class SlurmBackendTest extends WorkerBackendContract {
  /** Records its pid and its Slurm job under its id, which is $7, and waits for SIGTERM. */
  private static final String WORKER =
      """
      trap 'kill $!; exit 75' TERM
      echo $SLURM_JOB_ID >"$0/$7.job"
      cat "$0/never" & echo $! >>"$0/waiting"
      echo $$ >"$0/$7.new"; mv "$0/$7.new" "$0/$7.pid"
      wait
      """;

  /** Each job has files for its state, its pid and its script. All jobs start at once. */
  private static final Map<String, String> SLURM =
      Map.of(
          "java",
          "[ $1 = -fullversion ] || exec /bin/sh \"$@\"",
          "sinfo",
          "echo 'main*|4|2048|NO|(null)'; mkfifo \"$cluster/never\" 2>/dev/null || true",
          "scontrol",
          "echo 'JobId=1 EndTime=Unknown'",
          "sbatch",
          """
          env >"$cluster/environment"; echo "$*" >"$cluster/arguments"
          shift $(($# - 3))
          echo "$1" >"$cluster/$$.script"; echo RUNNING >"$cluster/$$.state"
          (
            SLURM_JOB_ID=$$ SLURMD_NODENAME=node1 bash "$@" & echo $! >"$cluster/$$.batch"
            if wait $!; then state=COMPLETED; else state=FAILED; fi
            echo $state >"$cluster/$$.ended"
          ) >/dev/null 2>&1 &
          echo $$
          """,
          "squeue",
          """
          for file in "$cluster"/*.state; do
            job=${file%.state}
            [ ! -f "$file" ] || echo "${job##*/}|$(cat "$job.state" "$job.ended" "$job.lost" 2>/dev/null | tail -n 1)|None|main|100 N/A|$(cat "$job.script")"
          done
          """,
          "scancel",
          """
          [ "$2" != --state=PENDING ] || exit 0
          for job; do
            case $job in -*) ;; *) [ -f "$cluster/$job.ended" ] || kill "$(cat "$cluster/$job.batch")" ;; esac
          done
          """);

  @Override
  protected WorkerBackend backend() throws IOException {
    assumeTrue(Files.isExecutable(Path.of("/bin/bash")), "the batch script needs bash");
    Map<String, String> env = TestJobs.standIns(folder, SLURM);
    env.put("GLEANER_LEDGER", "redis://:secret@ledger");
    env.put("SLURM_MEM_PER_NODE", "100");
    env.put("SQUEUE_STATES", "PENDING");
    env.put("SLURM_CONF", "/etc/other.conf");
    env.put("SBATCH_ACCOUNT", "physics");
    List<String> worker =
        List.of(folder.resolve("bin/java").toString(), "-c", WORKER, folder.toString());
    SlurmBackend.Request request =
        new SlurmBackend.Request(
            TestJobs.stoppingWithin(Duration.ofMinutes(10)),
            OptionalInt.of(WORKERS),
            true,
            6,
            worker);
    return new Hurried(new SlurmBackend(request, TestJobs.SETTINGS, env));
  }

  @Test
  void slurmSeesNeitherPasswordsNorTheVariablesOfASurroundingJob() throws IOException {
    assertThat(startWorkers()).isNotEmpty();

    assertThat(Files.readAllLines(folder.resolve("environment")))
        .contains("SLURM_CONF=/etc/other.conf", "SBATCH_ACCOUNT=physics")
        .noneMatch(line -> line.matches("(GLEANER_LEDGER|SLURM_MEM_PER_NODE|SQUEUE_STATES)=.*"));
    assertThat(folder.resolve("arguments"))
        .content()
        .doesNotContain("redis:")
        .contains("--no-requeue");
  }

  @Test
  void aWorkerThatIsStoppedEndsItsJobAsCompleted() throws IOException {
    String job = read(startWorkers().iterator().next() + ".job");

    closeAll();

    assertThat(read(job + ".ended")).isEqualTo("COMPLETED");
    assertThat(folder.resolve("state/slurm")).doesNotExist();
  }

  @Override
  protected Set<String> running() throws IOException {
    Set<String> workers = new HashSet<>();
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, "*.pid")) {
      for (Path file : files) {
        String worker = file.toFile().getName().replace(".pid", "");
        if (process(worker).isPresent()
            && !Files.exists(folder.resolve(read(worker + ".job") + ".lost"))) {
          workers.add(worker);
        }
      }
    }
    return workers;
  }

  @Override
  protected void kill(String worker) throws IOException {
    process(worker).orElseThrow().destroyForcibly();
  }

  @Override
  protected boolean cutOff(String worker) {
    try {
      Files.writeString(folder.resolve(read(worker + ".job") + ".lost"), "NODE_FAIL\n");
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Also ends what a worker that was killed or cut off has left behind. */
  @AfterEach
  @Override
  protected void closeAll() {
    super.closeAll();
    try {
      Path waiting = folder.resolve("waiting");
      for (String pid : Files.exists(waiting) ? Files.readAllLines(waiting) : List.<String>of()) {
        ProcessHandle.of(Long.parseLong(pid))
            .filter(process -> process.info().commandLine().orElse("").contains(folder.toString()))
            .ifPresent(ProcessHandle::destroy);
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    await().until(() -> count("*.state") == count("*.ended"));
  }

  private int count(String pattern) throws IOException {
    try (DirectoryStream<Path> files = Files.newDirectoryStream(folder, pattern)) {
      return (int) StreamSupport.stream(files.spliterator(), false).count();
    }
  }

  private Optional<ProcessHandle> process(String worker) throws IOException {
    return ProcessHandle.of(Long.parseLong(read(worker + ".pid")));
  }

  private String read(String file) throws IOException {
    return Files.readString(folder.resolve(file)).strip();
  }

  /** Lets the pool's time pass twenty times as fast, because it asks Slurm so seldom. */
  private record Hurried(WorkerBackend backend) implements WorkerBackend {
    @Override
    public void prepare(JobName job, StopToken stop) {
      backend.prepare(job, stop);
    }

    @Override
    public WorkerPool start(OpenJob job, PoolListener listener) {
      WorkerPool pool = backend.start(job, listener);
      Instant began = Instant.now();
      return new WorkerPool() {
        private Instant hurried(Instant now) {
          return began.plus(Duration.between(began, now).multipliedBy(20));
        }

        @Override
        public void tick(JobSnapshot summary, boolean ready, Instant now) {
          pool.tick(summary, ready, hurried(now));
        }

        @Override
        public OptionalInt capacity() {
          return pool.capacity();
        }

        @Override
        public Status status() {
          return pool.status();
        }

        @Override
        public void dismiss(Instant now) {
          pool.dismiss(hurried(now));
        }

        @Override
        public void settle(String workerId, WorkerEnd end, Instant now) {
          pool.settle(workerId, end, hurried(now));
        }

        @Override
        public void close() {
          pool.close();
        }
      };
    }
  }
}
