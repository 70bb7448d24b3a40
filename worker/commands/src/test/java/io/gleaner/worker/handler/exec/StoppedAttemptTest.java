package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.config.SizeLimits;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.MemoryByteStreams;
import io.gleaner.process.Executables;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.OutputSettings;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.StderrSink;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.output.ResultMemory;
import io.gleaner.worker.handler.posix.NoGuard;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An attempt that was told to stop never succeeds, and one that had finished keeps its result. */
@Timeout(value = 120, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class StoppedAttemptTest {
  private static final int INLINE_BYTES = 1_000;
  private static final int LARGE_BYTES = 2 * INLINE_BYTES;

  /** The item is a folder. Each program waits for a file there, but stops early if it is asked. */
  private static final String SHELL =
      """
      stopped=; trap stopped=yes TERM USR1
      work() { : >"$1/began"; until [ -e "$1/go" ] || [ "$stopped" ]; do sleep 0.01; done; }
      """;

  private static final String PYTHON =
      """
      import asyncio, os, signal, time

      def call(folder):
          stops = []
          signal.signal(signal.SIGTERM, lambda *_: stops.append(1))
          open(f"{folder}/began", "w").close()
          while not stops and not os.path.exists(f"{folder}/go"):
              time.sleep(0.01)
          return "0" * %1$d

      async def coroutine(folder):
          try:
              open(f"{folder}/began", "w").close()
              while not os.path.exists(f"{folder}/go"):
                  await asyncio.sleep(0.01)
          except asyncio.CancelledError:
              pass
          return "0" * %1$d
      """
          .formatted(LARGE_BYTES);

  enum Program {
    COMMAND,
    STREAM_HANDLER,
    PYTHON_CALL,
    PYTHON_COROUTINE
  }

  @TempDir private Path folder;
  private final MemoryByteStreams streams = new MemoryByteStreams();
  private final List<Assignment> discarded = new CopyOnWriteArrayList<>();
  private final CompletableFuture<AttemptOutcome> outcome = new CompletableFuture<>();
  private final ExecSettings settings =
      new ExecSettings(
          Commands.WORKER,
          null,
          Duration.ofSeconds(30),
          new Outputs(
              SizeLimits.UNLIMITED,
              INLINE_BYTES,
              INLINE_BYTES,
              new AttemptStreams(null, () -> streams),
              new ResultMemory(),
              Notices.to(sentence -> {})),
          Set.of(),
          Duration.ofMinutes(1),
          WarnSignal.parse("USR1@1s"));
  private @Nullable Handler opened;

  @AfterEach
  void close() {
    if (opened != null) {
      opened.close();
    }
  }

  @ParameterizedTest
  @EnumSource
  void aSuccessAfterTheStopIsDiscarded(Program program) throws IOException {
    start(open(program)).terminate();

    assertDiscarded();
  }

  @ParameterizedTest
  @EnumSource
  void aSuccessAfterAnotherProgramsSignalIsDiscarded(Program program) throws IOException {
    Handler handler = open(program);
    handler.heed(ranMillis -> true);
    start(handler);

    Files.createFile(folder.resolve("go"));

    assertDiscarded();
  }

  @ParameterizedTest
  @EnumSource
  void anOutputThatIsBeingSentOutlastsTheStop(Program program) throws IOException {
    RunningAttempt attempt = start(open(program));
    Files.createFile(folder.resolve("go"));
    await().until(() -> streams.mostWaiting() > 0);

    attempt.terminate();
    assertThat(attempt.stopRequested()).isFalse();

    assertDoneOnceCollected();
  }

  @Test
  void aKillAbandonsAnOutputThatIsBeingSent() throws IOException {
    RunningAttempt attempt = start(open(Program.COMMAND));
    Files.createFile(folder.resolve("go"));
    await().until(() -> streams.mostWaiting() > 0);

    attempt.terminate();
    attempt.kill();

    assertThat(outcome.join().error()).isEqualTo("stopped before its output was stored");
  }

  @Test
  void aWarningIsNoStop() throws IOException {
    start(open(Program.COMMAND)).warn();

    assertDoneOnceCollected();
  }

  @Test
  void aStoppedCommandLeavesNoOutputFile() {
    OutputFiles files = outputFiles();

    start(command("echo half >\"$GLEANER_OUTPUT\"; work \"$1\"; exit 0", files)).terminate();

    assertThat(outcome.join().kind()).isEqualTo(Kind.FAILED);
    assertThat(folder.toFile().list()).containsOnly("began");
  }

  @Test
  void aStopThatReachesOnlyBackgroundProcessesDiscardsTheSuccess() {
    String background = "while kill -0 $$ 2>/dev/null; do sleep 0.01; done; work \"$1\"";

    start(command("{ %s; } & exit 0".formatted(background), null)).terminate();

    assertDiscarded();
  }

  @ParameterizedTest
  @ValueSource(strings = {"trap 'exit 0' TERM", "trap - TERM", "trap '' TERM"})
  void aTimeoutThatReachesOnlyBackgroundProcessesFailsTheAttempt(String trap) {
    ExecSettings limited =
        new ExecSettings(
            Commands.WORKER,
            Duration.ofSeconds(1),
            Duration.ofMillis(100),
            settings.outputs(),
            Set.of(),
            Duration.ofMinutes(1),
            null);
    String script = "echo half >\"$GLEANER_OUTPUT\"; { %s; sleep 60; } & exit 0".formatted(trap);
    CommandLine line = CommandLine.resolve(words("sh", "-c", script, "sh"), false, false);
    opened =
        new CommandHandler(
            line,
            limited,
            Provisions.none(),
            outputFiles(),
            new NoGuard(),
            (item, text) -> {},
            false);

    RunningAttempt attempt = opened.start(assignment(), outcome::complete);

    assertThat(outcome.join().error()).isEqualTo(limited.timedOut());
    assertThat(outcome.join().kind()).isEqualTo(Kind.FAILED);
    assertThat(attempt.ranOutOfTime()).isTrue();
    assertThat(folder.resolve("out")).doesNotExist();
  }

  @Test
  void aCommandThatHasExitedKeepsItsResultAlthoughTheWorkerHasYetToNotice() throws IOException {
    CompletableFuture<String> pid = new CompletableFuture<>();
    CompletableFuture<Boolean> resume = new CompletableFuture<>();
    StderrSink blocking =
        (assignment, line) -> {
          pid.complete(line);
          resume.join();
        };
    RunningAttempt attempt = start(command("echo $$ >&2; work \"$1\"; echo whole", null, blocking));
    long process = Long.parseLong(pid.join());
    Files.createFile(folder.resolve("go"));
    await().until(() -> !Commands.runs(process));

    attempt.terminate();
    resume.complete(true);

    assertThat(outcome.join().kind()).isEqualTo(Kind.DONE);
    assertThat(outcome.join().output().text()).isEqualTo("whole\n");
  }

  private OutputFiles outputFiles() {
    OutputFiles files =
        new OutputFiles(
            new OutputSettings("{}/out", List.of(), false, false, false),
            item -> List.of(),
            settings.outputs());
    files.joined("uid");
    return files;
  }

  private Assignment assignment() {
    return new Assignment("job", 0, 1, 1, 1, Bytes.utf8(folder.toString()), List::of);
  }

  private void assertDiscarded() {
    assertThat(outcome.join().kind()).isEqualTo(Kind.FAILED);
    assertThat(outcome.join().outputSize()).isZero();
    assertThat(streams.mostWaiting()).isZero();
    assertThat(discarded).hasSize(1);
  }

  private void assertDoneOnceCollected() {
    await().until(this::collect);
    assertThat(outcome.join().kind()).isEqualTo(Kind.DONE);
    assertThat(outcome.join().outputSize()).isGreaterThanOrEqualTo(LARGE_BYTES);
    assertThat(discarded).isEmpty();
  }

  /** Takes what has been sent, as a collector does, and returns whether the attempt has ended. */
  private boolean collect() {
    for (ByteStreams.State stream : streams.list("", "", 10).toCompletableFuture().join()) {
      streams.drop(stream.name(), stream.end());
    }
    return outcome.isDone();
  }

  private RunningAttempt start(Handler handler) {
    opened = handler;
    handler.whenSuccessDiscarded(discarded::add);
    RunningAttempt attempt = handler.start(assignment(), outcome::complete);
    await().atMost(Duration.ofMinutes(1)).until(() -> Files.exists(folder.resolve("began")));
    return attempt;
  }

  private Handler open(Program program) throws IOException {
    String large = "%0" + LARGE_BYTES + "d";
    return switch (program) {
      case COMMAND -> command("work \"$1\"; printf %s 0".formatted(large), null);
      case STREAM_HANDLER ->
          stream(
              new StreamProgram(
                  Bytes.utf8("/bin/sh"),
                  words(
                      "sh",
                      "-c",
                      SHELL
                          + Streams.SHELL.formatted(
                              "work \"$0\"; answer \"$(printf '\"%s\"' 0)\"".formatted(large)),
                      folder.toString()),
                  StreamProgram.Kind.OWN,
                  /* mayBeShared= */ false));
      case PYTHON_CALL -> python("call");
      case PYTHON_COROUTINE -> python("coroutine");
    };
  }

  private Handler command(String script, @Nullable OutputFiles files) {
    return command(script, files, (assignment, line) -> {});
  }

  private Handler command(String script, @Nullable OutputFiles files, StderrSink stderr) {
    CommandLine line = CommandLine.resolve(words("sh", "-c", SHELL + script, "sh"), false, false);
    return new CommandHandler(
        line, settings, Provisions.none(), files, new NoGuard(), stderr, false);
  }

  private Handler python(String function) throws IOException {
    Optional<Path> python = Executables.onPath("python3", System.getenv());
    Assumptions.assumeTrue(python.isPresent(), "python3 is not installed");
    Path module = Files.writeString(folder.resolve("rows.py"), PYTHON);
    Bytes file = Bytes.utf8(python.orElseThrow().toString());
    HandlerSettings handling =
        HandlerSettings.DEFAULT.with(JobSettings.HANDLER, "python:" + module + ":" + function);
    return stream(StreamProgram.of(file, List.of(file), handling));
  }

  private Handler stream(StreamProgram program) {
    return new StreamHandler(
        program, settings, Provisions.none(), new NoGuard(), (assignment, line) -> {});
  }

  private static List<Bytes> words(String... words) {
    return Stream.of(words).map(Bytes::utf8).toList();
  }
}
