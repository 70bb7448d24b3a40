package io.gleaner.coordinator.backend.slurm.folder;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.slurm.TestJobs;
import io.gleaner.coordinator.backend.slurm.request.WorkerPlan;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the scripts that run on the nodes, as Slurm job 7, with stand-ins for other programs. */
@Timeout(60)
@EnabledOnOs(OS.LINUX)
@SuppressWarnings("NullAway.Init") // The folder is opened before each test.
class JobScriptsTest {
  @TempDir private Path cluster;
  private RunFolder folder;

  @BeforeEach
  void openFolder() {
    JobName name = new JobName("thumbs");
    JobFiles files = new JobFiles(new StateFolder(name, cluster.resolve("state")), "u1").prepare();
    Endpoints servers = Endpoints.of("amqp://broker", "redis://ledger");
    folder = RunFolder.open(new OpenJob(name, "u1", servers, files, false), "work", null, Map.of());
    folder.writeServers(servers);
    folder.endHandover();
  }

  @ParameterizedTest
  @CsvSource({
    "8:09 9000,479",
    "8:09 1070,60",
    "1:00:00,3590",
    "2-08:00:10,201600",
    "0:03,1",
    "UNLIMITED NONE,31535990",
    "INVALID,''"
  })
  void theTimeLeftIsSlurmsLessTheMargin(String printed, String seconds) throws IOException {
    folder.writeMargin(Duration.ofSeconds(10));
    Process script =
        start(
            Map.of("date", "echo 1000", "squeue", "echo 8 5:00; echo 7 " + printed),
            List.of(folder.files().file("time-left.sh").toString()));
    assertThat(output(script)).isEqualTo(seconds);
  }

  @ParameterizedTest
  @CsvSource({
    "srun -n 1 -c 2 --gres gpu:1 --exact -l tool -c 3, 1 300 --nodes=1 --nodelist=node2 -n1 -l tool -c 3",
    "srun --exclusive -c 2 tool, 300 --nodes=1 --nodelist=node2 --exclusive -c 2 tool",
    "SLURM_JOB_ID=8 srun -c 2 tool, 1 -c 2 tool"
  })
  void srunStaysOnTheItemsNodeAndWithinItsMemory(String command, String received)
      throws IOException {
    Map<String, String> programs =
        Map.of(
            "squeue",
            "true",
            "srun",
            "echo $SLURM_OVERLAP $SLURM_MEM_PER_NODE $*",
            "java",
            "[ $1 = -fullversion ] || GLEANER_MEMORY_MB=300 " + command);
    assertThat(output(startWorker("bin/java", programs))).isEqualTo(received);
  }

  @Test
  void theWorkerGetsItsVariablesFromAFile() throws IOException {
    folder.writeVariables("w", Map.of("SECRET", "a=b\n$c \\d"));
    Map<String, String> programs =
        Map.of("squeue", "true", "java", "[ $1 = -fullversion ] || printf %s \"$SECRET\"");
    assertThat(output(startWorker("bin/java", programs))).isEqualTo("a=b\n$c \\d");
  }

  @Test
  void aNodeThatCannotRunTheRunsJavaUsesItsOwn() throws IOException {
    Path foreign = Files.write(cluster.resolve("foreign"), new byte[] {0x7f, 'E', 'L', 'F', 0, 0});
    assertThat(foreign.toFile().setExecutable(true)).isTrue();
    Map<String, String> programs =
        Map.of("squeue", "true", "java", "echo 'own version \"25.0.1\"' $1");
    assertThat(output(startWorker("foreign", programs))).startsWith("own").endsWith("--host=node2");
  }

  @Test
  void anAllocationThatStartsDuringAHandoverWaitsForItsEnd() throws IOException {
    folder.announceHandover("6", Instant.now().plusSeconds(50));
    Process script =
        startWorker(
            "bin/java",
            Map.of("squeue", "true", "sleep", "touch \"$cluster/waits\"", "java", "echo works"));
    await().until(() -> Files.exists(cluster.resolve("waits")));
    assertThat(folder.report("w").exitCode()).isEmpty();

    folder.endHandover();
    assertThat(output(script)).isEqualTo("works");
  }

  @ParameterizedTest
  @CsvSource({"100,CANCELLED", "-1,PENDING"})
  void aHandoverIsNotAwaitedBeyondItsTimeOrItsJob(int seconds, String state) throws IOException {
    folder.announceHandover("6", Instant.now().plusSeconds(seconds));
    Process script =
        startWorker(
            "bin/java", Map.of("squeue", "echo " + state, "sleep", "true", "java", "echo works"));
    assertThat(output(script)).isEqualTo("works");
  }

  @Test
  void theExitIsReportedOnlyAfterTheContainersAreGone() throws IOException {
    String worker = UUID.randomUUID().toString();
    Path temporary = Path.of("/tmp/gleaner-" + worker);
    try {
      Files.writeString(
          Files.createDirectories(temporary.resolve("containers")).resolve("control"),
          "[ -e '%s/removed' ]".formatted(cluster));
      Process script =
          startWorker(
              worker,
              "bin/java",
              Map.of("squeue", "true", "sleep", "touch \"$cluster/waits\"", "java", "true"));
      await().until(() -> Files.exists(cluster.resolve("waits")));
      assertThat(folder.report(worker).exitCode()).isEmpty();

      Files.createFile(cluster.resolve("removed"));
      assertThat(output(script)).isEmpty();
      assertThat(folder.report(worker).exitCode()).hasValue(0);
    } finally {
      new StateFolder(new JobName("temporary"), temporary).remove();
    }
  }

  private Process startWorker(String java, Map<String, String> programs) throws IOException {
    return startWorker("w", java, programs);
  }

  private Process startWorker(String worker, String java, Map<String, String> programs)
      throws IOException {
    folder.writeWorker(
        worker,
        new WorkerRequest(new WorkerPlan(new SlotRange(0, 1, 4), null), 0),
        cluster,
        List.of(cluster.resolve(java).toString()));
    return start(programs, folder.scriptCall(worker));
  }

  private Process start(Map<String, String> programs, List<String> call) throws IOException {
    ProcessBuilder bash = new ProcessBuilder("/bin/bash").redirectErrorStream(true);
    bash.command().addAll(call);
    bash.environment().clear();
    bash.environment().putAll(TestJobs.standIns(cluster, programs));
    bash.environment()
        .putAll(
            Map.of(
                "SLURM_JOB_ID",
                "7",
                "SLURMD_NODENAME",
                "node2",
                "JAVA_HOME",
                cluster + "/missing"));
    return bash.start();
  }

  private static String output(Process script) throws IOException {
    return new String(script.getInputStream().readAllBytes(), UTF_8).strip();
  }
}
