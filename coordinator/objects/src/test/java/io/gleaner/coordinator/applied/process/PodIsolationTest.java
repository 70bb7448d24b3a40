package io.gleaner.coordinator.applied.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.Mount;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.PodPhase;
import io.gleaner.coordinator.controller.job.CompletionSlot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs real programs with mounts. The tests with a user id run once as root, and once through the
 * user namespaces that other users need.
 */
@NullMarked
class PodIsolationTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);
  private static final Mount TMP = new Mount("/tmp", Mount.Type.EMPTY_DIR);

  @TempDir private Path folder;
  private final List<WorkerRecord> workers = new ArrayList<>();
  private final String file = "/tmp/part-" + UUID.randomUUID();

  @AfterEach
  void removeEmptyDirs() {
    workers.forEach(runner(Optional.empty())::unmount);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1234})
  void anEmptyDirBelongsToOneWorkerUntilItEnds(int user) throws IOException {
    ProcessRunner runner = isolating(user);
    Program append = shell("echo x >>%s; echo $TMPDIR $(cat %1$s)".formatted(file), TMP);
    WorkerRecord first = worker();

    assertThat(run(runner, first, append)).isEqualTo("/tmp x\n");
    assertThat(run(runner, worker(), append)).isEqualTo("/tmp x\n");
    assertThat(run(runner, first.in(PodPhase.PENDING, 1, null), append)).endsWith("/tmp x x\n");
    assertThat(Path.of(file)).doesNotExist();

    Path onMachine = Path.of("/tmp/gleaner-pod-" + first.uid());
    assertThat(onMachine).exists();
    runner.unmount(first);
    await().atMost(PATIENCE).until(() -> Files.notExists(onMachine));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1234})
  void aReadOnlyPathCannotBeWrittenEvenAsTheWorkingFolder(int user) throws IOException {
    Path out = Files.createDirectories(work().resolve("it's $out"));
    Files.writeString(work().resolve("data"), "kept\n");
    Program program =
        shell(
            "cat data; rm data; touch \"$PWD/new\"; cd ./it*; touch result",
            TMP,
            new Mount(out.toString(), Mount.Type.WRITABLE),
            new Mount(work().toString(), Mount.Type.READ_ONLY));

    assertThat(run(isolating(user), worker(), program)).startsWith("kept\n");

    assertThat(work().toFile().list()).containsExactlyInAnyOrder("data", "it's $out");
    assertThat(out.resolve("result")).exists();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1234})
  void hostPathsAndTheWorkingFolderOutliveAnEmptyDirAroundThem(int user) throws IOException {
    ProcessRunner runner = isolating(user);
    assumeTrue(folder.startsWith("/tmp"), "temporary folders are not in /tmp");
    Path missing = folder.resolve("missing");
    Path log = Files.createFile(folder.resolve("log"));
    WorkerRecord worker = worker();
    Program program =
        shell(
            "touch \"$PWD/a\" %s/b; echo c >%s".formatted(missing, log),
            TMP,
            new Mount(missing.toString(), Mount.Type.WRITABLE),
            new Mount(log.toString(), Mount.Type.WRITABLE));

    assertThat(run(runner, worker, program)).isEmpty();
    runner.forget(worker);
    await()
        .atMost(PATIENCE)
        .until(() -> Files.notExists(Path.of("/tmp/gleaner-pod-" + worker.uid())));

    assertThat(work().resolve("a")).exists();
    assertThat(missing.resolve("b")).exists();
    assertThat(log).hasContent("c");
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1234})
  void anIsolatedProgramKeepsItsUserAndGetsTheSignalToStop(int user) throws IOException {
    ProcessRunner runner = isolating(user);
    WorkerRecord worker = worker();
    runner.start(worker, shell("trap 'exit 5' TERM; id -u; sleep 600 & wait", TMP));
    await().atMost(PATIENCE).until(() -> log(worker).equals(user + "\n"));

    assertThat(runner.stop(worker)).isTrue();

    assertThat(end(runner, worker).exitCode()).isEqualTo(5);
  }

  @Test
  void withoutNamespacesEachWorkerHasItsOwnTmpdirAndTheRestIsReported() throws IOException {
    ProcessRunner runner = runner(MountNamespace.find(Map.of("PATH", folder.toString())));
    Program program =
        shell(
            "echo x >>$TMPDIR/part; cat $TMPDIR/part",
            TMP,
            new Mount("/data", Mount.Type.READ_ONLY));
    WorkerRecord first = worker();

    assertThat(runner.start(first, program).orElseThrow())
        .contains("share the machine's /tmp", "can write to /data");

    assertThat(end(runner, first).exitCode()).isZero();
    assertThat(run(runner, worker(), program)).isEqualTo("x\n");
  }

  @Test
  void aWritableHostPathNeedsNoNamespace() throws IOException {
    ProcessRunner runner = runner(Optional.empty());
    WorkerRecord worker = worker();

    assertThat(runner.start(worker, shell("true", new Mount("/data", Mount.Type.WRITABLE))))
        .isEmpty();
    assertThat(end(runner, worker).exitCode()).isZero();
  }

  private ProcessRunner isolating(int user) {
    Optional<MountNamespace> namespace = MountNamespace.find(System.getenv(), user, user);
    assumeTrue(namespace.isPresent(), "this user may not create such a mount namespace");
    return runner(namespace);
  }

  private ProcessRunner runner(Optional<MountNamespace> namespace) {
    return new ProcessRunner(
        folder, System.getenv(), Clock.systemUTC(), new PodIsolation(() -> namespace));
  }

  private Path work() throws IOException {
    return Files.createDirectories(folder.resolve("work"));
  }

  private Program shell(String script, Mount... mounts) throws IOException {
    List<String> command = List.of("/bin/sh", "-c", script);
    return new Program("c", command, Map.of(), work().toString(), List.of(mounts), 30, false);
  }

  /** Runs a program to its end, and returns the worker's log. */
  private static String run(ProcessRunner runner, WorkerRecord worker, Program program)
      throws IOException {
    runner.start(worker, program);
    end(runner, worker);
    return log(worker);
  }

  private static WorkerRecord.ProgramRun end(ProcessRunner runner, WorkerRecord worker) {
    return await()
        .atMost(PATIENCE)
        .until(() -> runner.look(worker).filter(it -> it.finishedAt() != null), Optional::isPresent)
        .orElseThrow();
  }

  private static String log(WorkerRecord worker) throws IOException {
    return Files.readString(Path.of(worker.logFile()));
  }

  private WorkerRecord worker() {
    String uid = UUID.randomUUID().toString();
    WorkerRecord worker =
        new WorkerRecord(
            "shards-0-abcde",
            uid,
            new Owner(new ObjectKey(Kind.JOB, "shards"), "u"),
            0,
            new CompletionSlot(0, 0, 0),
            Instant.EPOCH,
            null,
            "host",
            runner(Optional.empty()).logFile(uid),
            PodPhase.PENDING,
            0,
            null,
            null,
            null);
    workers.add(worker);
    return worker;
  }
}
