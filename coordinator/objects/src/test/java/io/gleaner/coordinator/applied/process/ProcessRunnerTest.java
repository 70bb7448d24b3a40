package io.gleaner.coordinator.applied.process;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.controller.job.CompletionSlot;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class ProcessRunnerTest {
  private static final Duration PATIENCE = Duration.ofSeconds(60);

  @TempDir private Path folder;

  @Test
  void theEndAndTheOutputOfAProgramAreKept() throws IOException {
    WorkerRecord worker = worker();

    assertThat(runner().look(worker)).isEmpty();
    runner().start(worker, shell("echo out; echo err >&2; echo $JOB_COMPLETION_INDEX $A; exit 7"));

    assertThat(end(worker).exitCode()).isEqualTo(7);
    assertThat(Files.readString(Path.of(worker.logFile()))).isEqualTo("out\nerr\n3 b c\n");
  }

  @Test
  void aProgramGetsItsOwnValuesOfVariablesWithPlainNames() throws IOException {
    WorkerRecord worker = worker();
    Map<String, String> env = Map.of("folder", "a", "run", "b", "token", "c", "claimed", "d");
    List<String> command = List.of("printenv", "folder", "run", "token", "claimed");
    runner().start(worker, new Program("c", command, env, null, List.of(), 30, false));

    assertThat(end(worker).exitCode()).isZero();
    assertThat(Files.readString(Path.of(worker.logFile()))).isEqualTo("a\nb\nc\nd\n");
  }

  @Test
  void aSignalIsAnExitCodeToo() {
    WorkerRecord worker = worker();
    runner().start(worker, shell("kill -9 $$"));

    assertThat(end(worker).exitCode()).isEqualTo(137);
  }

  @Test
  void aProgramThatIsNotThereSaysSoInItsLog() throws IOException {
    WorkerRecord worker = worker();
    runner()
        .start(
            worker,
            new Program("c", List.of("/no/such program"), Map.of(), null, List.of(), 30, false));

    assertThat(end(worker).exitCode()).isEqualTo(127);
    assertThat(Files.readString(Path.of(worker.logFile()))).contains("/no/such program");
  }

  @Test
  void aStartIsMadeOnceHoweverOftenItIsAskedFor() throws IOException {
    WorkerRecord worker = worker();
    Program program = shell("echo started; read -r line < " + fifo());
    for (int i = 0; i < 5; i++) {
      runner().start(worker, program);
    }
    awaitLog(worker, "started\n");

    runner().kill(worker);

    assertThat(end(worker).exitCode()).isNull();
    assertThat(Files.readString(Path.of(worker.logFile()))).isEqualTo("started\n");
  }

  @Test
  void aRunningProgramIsFoundByAnotherRunnerAndStopped() throws IOException {
    WorkerRecord worker = worker();
    runner().start(worker, shell("trap 'echo asked; exit 5' TERM; echo up; read -r l < " + fifo()));
    awaitLog(worker, "up\n");
    assertThat(runner().look(worker))
        .hasValueSatisfying(run -> assertThat(run.finishedAt()).isNull());

    assertThat(runner().stop(worker)).isTrue();

    assertThat(end(worker).exitCode()).isEqualTo(5);
    assertThat(Files.readString(Path.of(worker.logFile()))).endsWith("asked\n");
  }

  @Test
  void aProgramThatIsStoppedBeforeItsStartNeverStarts() throws IOException {
    WorkerRecord worker = worker();

    assertThat(runner().stop(worker)).isTrue();
    runner().start(worker, shell("echo started"));

    assertThat(end(worker).exitCode()).isEqualTo(143);
    assertThat(Path.of(worker.logFile())).doesNotExist();
  }

  @Test
  void whatAProgramLeavesEndsWithIt() throws IOException {
    WorkerRecord worker = worker();
    runner().start(worker, shell("read -r l < " + fifo() + " & echo $!"));

    end(worker);

    long left = Long.parseLong(Files.readString(Path.of(worker.logFile())).strip());
    await().atMost(PATIENCE).until(() -> Optional.of(left).flatMap(ProcessHandle::of).isEmpty());
  }

  @Test
  void aProgramThatHasClearedItsEnvironmentIsKilledToo() throws IOException {
    WorkerRecord worker = worker();
    Path pid = folder.resolve("pid");
    String script = "echo $$ >%s; echo up; read -r l <%s".formatted(pid, fifo());
    runner().start(worker, shell("exec env -i /bin/sh -c '" + script + "'"));
    awaitLog(worker, "up\n");

    runner().kill(worker);

    long program = Long.parseLong(Files.readString(pid).strip());
    await().atMost(PATIENCE).until(() -> ProcessHandle.of(program).isEmpty());
  }

  @Test
  void aRestartIsAStartOfItsOwn() {
    WorkerRecord first = worker();
    runner().start(first, shell("exit 1"));
    end(first);
    WorkerRecord second = first.in(WorkerRecord.PodPhase.PENDING, 1, null);

    assertThat(runner().look(second)).isEmpty();
    runner().start(second, shell("exit 0"));

    assertThat(end(second).exitCode()).isZero();
    runner().forget(second);
    assertThat(folder.resolve(second.uid())).doesNotExist();
  }

  @Test
  void aProgramWhoseNotesAPowerCutHasEmptiedIsLost() throws IOException {
    WorkerRecord worker = worker();
    Path own = Files.createDirectory(folder.resolve(worker.uid()));
    for (String note : List.of("0.claim", "0.started", "0.exit")) {
      Files.createFile(own.resolve(note));
    }

    assertThat(end(worker).exitCode()).isNull();
  }

  private Path fifo() throws IOException {
    Path fifo = folder.resolve(UUID.randomUUID().toString());
    try {
      assertThat(new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor()).isZero();
    } catch (InterruptedException e) {
      throw new IOException(e);
    }
    return fifo;
  }

  private static void awaitLog(WorkerRecord worker, String text) {
    Path log = Path.of(worker.logFile());
    await().atMost(PATIENCE).until(() -> Files.exists(log) && Files.readString(log).equals(text));
  }

  /** Returns a new runner on each call, as after a restart of the coordinator. */
  private ProcessRunner runner() {
    return new ProcessRunner(folder, System.getenv(), Clock.systemUTC());
  }

  private ProgramRun end(WorkerRecord worker) {
    return await()
        .atMost(PATIENCE)
        .until(
            () -> runner().look(worker).filter(run -> run.finishedAt() != null),
            Optional::isPresent)
        .orElseThrow();
  }

  private static Program shell(String script) {
    return new Program(
        "c", List.of("/bin/sh", "-c", script), Map.of("A", "b c"), null, List.of(), 30, false);
  }

  private WorkerRecord worker() {
    String uid = UUID.randomUUID().toString();
    return new WorkerRecord(
        "pi-3-abcde",
        uid,
        new Owner(new ObjectKey(Kind.JOB, "pi"), "u"),
        0,
        new CompletionSlot(3, 0, 0),
        Instant.EPOCH,
        null,
        "host",
        runner().logFile(uid),
        WorkerRecord.PodPhase.PENDING,
        0,
        null,
        null,
        null);
  }
}
