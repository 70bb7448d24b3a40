package io.gleaner.worker.handler.exec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.config.SizeLimits;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.process.Executables;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.posix.NoGuard;
import io.gleaner.worker.handler.posix.PermitPipe;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Withdraws calls that were sent ahead to a real Python runner. */
class WithdrawalTest {
  private static final int SLOT = 1;

  /** Records each call, and returns the process's id. */
  private static final String FUNCTION =
      """
      import ctypes, os, sys

      FOLDER = os.path.dirname(__file__)
      calls = open(FOLDER + "/calls", "a", buffering=1)

      def call(item):
          name = item.partition(" ")[0]
          print(name, file=calls)
          while name == "hold" and not os.path.exists(FOLDER + "/release"):
              ctypes.PyDLL(None).usleep(20_000)  # This keeps the GIL.
          if name == "raise":
              raise ValueError(name)
          if name == "busy":
              sys.exit(75)
          if name == "crash":
              os._exit(3)
          return str(os.getpid())
      """;

  @TempDir Path folder;
  private String python;
  private StreamHandler handler;
  private Bytes process;

  @BeforeEach
  void startRunner() throws Exception {
    Optional<Path> found = Executables.onPath("python3", System.getenv());
    assumeTrue(found.isPresent(), "python3 is not installed");
    assumeTrue(PermitPipe.isSupported(), "this system has no /proc");
    python = found.orElseThrow().toString();
    Files.writeString(folder.resolve("rows.py"), FUNCTION);
    use(python);
  }

  @AfterEach
  void close() {
    if (handler != null) {
      handler.close();
    }
  }

  @Test
  void callsBehindOneThatHoldsTheGilNeverBegin() throws Exception {
    CompletableFuture<AttemptOutcome> first = start("a", "b", "hold", "c", "d", "e");
    awaitCall("hold");

    assertThat(handler.canWithdraw()).isTrue();
    assertThat(handler.withdraw(SLOT)).isEqualTo(3);
    assertThat(handler.withdraw(SLOT)).isZero();

    release();
    assertSucceeds(first);
    assertSucceedsAhead(1, "b");
    assertSucceedsAhead(2, "hold");
    assertGoesOnAfter("a", "b", "hold");
  }

  @Test
  void itemsAreWithdrawnFromTheMomentAtWhichTheyAreHandedOut() throws Exception {
    CompletableFuture<AttemptOutcome> first = start("hold", "a", "b");

    assertThat(handler.withdraw(SLOT)).isEqualTo(2);

    release();
    assertSucceeds(first);
    assertGoesOnAfter("hold");
  }

  @ParameterizedTest
  @ValueSource(strings = {"raise", "busy"})
  void nothingBeginsAfterAFailedCall(String failing) throws Exception {
    assertSucceeds(start("a", failing, "b", "c"));

    AttemptOutcome failure = outcomeOf(start(1, failing, List::of));

    assertThat(failure.exitCode()).isEqualTo(failing.equals("busy") ? 75 : 1);
    assertThat(handler.isAhead(SLOT)).isFalse();
    assertThat(handler.withdraw(SLOT)).isEqualTo(2);
    assertGoesOnAfter("a", failing);
  }

  @Test
  void theCallsBehindACrashAreGivenBack() throws Exception {
    assertThat(outcomeOf(start("crash", "a", "b")).exitCode()).isEqualTo(3);

    assertThat(handler.isAhead(SLOT)).isFalse();
    assertThat(handler.withdraw(SLOT)).isEqualTo(2);
    assertThat(calls()).containsExactly("crash");
  }

  @Test
  void theRestOfARequestThatOverfillsThePipeIsSkipped() throws Exception {
    String large = "large " + "x".repeat(300_000);
    CompletableFuture<AttemptOutcome> first = start("hold", large, large);
    awaitCall("hold");

    assertThat(handler.withdraw(SLOT)).isEqualTo(2);

    release();
    assertSucceeds(first);
    assertGoesOnAfter("hold");
  }

  @Test
  void theNumberIsExactWheneverTheWithdrawalComes() throws Exception {
    Random random = new Random(1);
    List<String> expected = new ArrayList<>();
    for (int round = 0; round < 300; round++) {
      List<String> items = new ArrayList<>();
      for (int i = 0; i < 40; i++) {
        items.add(round + "-" + i);
      }
      int moment = random.nextInt(4);
      int end = items.size();
      for (int i = 0; i < end; i++) {
        assertThat(handler.isAhead(SLOT)).isEqualTo(i > 0);
        CompletableFuture<AttemptOutcome> ending =
            i == 0 ? start(items.toArray(String[]::new)) : start(i, items.get(i), List::of);
        if (i == moment) {
          end -= handler.withdraw(SLOT);
        }
        assertSucceeds(ending);
      }
      expected.addAll(items.subList(0, end));
    }

    assertGoesOnAfter(expected.toArray(String[]::new));
  }

  @Test
  void aRunnerThatCannotReachThePermitsIsSentNothingAhead() throws Exception {
    handler.close();
    use("env", "GLEANER_PYTHON_PERMITS=" + folder.resolve("missing") + " pipe:[1]", python);

    assertSucceeds(start("a", "b", "c"));

    assertThat(handler.withdraw(SLOT)).isZero();
    assertGoesOnAfter("a");
  }

  @Test
  void aRunnerThatGetsNoFirstPermitIsSentNothingAhead() throws Exception {
    handler.close();
    use("env", "GLEANER_PYTHON_PERMITS=/dev/null ", python);

    assertSucceeds(start("a", "b", "c"));

    assertGoesOnAfter("a");
  }

  @Test
  void aRunnerWithoutPermitsAlsoStopsAfterAFailedCall() throws Exception {
    handler.close();
    use("env", "-u", "GLEANER_PYTHON_PERMITS", python);
    assertSucceeds(start("a", "busy", "b"));

    assertThat(outcomeOf(start(1, "busy", List::of)).exitCode()).isEqualTo(75);

    assertGoesOnAfter("a", "busy");
  }

  @Test
  void anotherProgramCannotWithdraw() {
    List<Bytes> words = List.of(Bytes.utf8("/bin/cat"));
    try (StreamHandler other =
        handlerOf(StreamProgram.of(words.get(0), words, HandlerSettings.DEFAULT))) {
      assertThat(other.canWithdraw()).isFalse();
      assertThat(other.withdraw(SLOT)).isZero();
    }
  }

  /** Starts a runner, and lets it answer one call so that it can ask for pipelining. */
  private void use(String... command) throws Exception {
    List<Bytes> words = Stream.of(command).map(Bytes::utf8).toList();
    Bytes file = command.length == 1 ? words.get(0) : Bytes.utf8("/usr/bin/env");
    String function = "python:" + folder.resolve("rows.py") + ":call";
    handler =
        handlerOf(
            StreamProgram.of(
                file, words, HandlerSettings.DEFAULT.with(JobSettings.HANDLER, function)));
    process = outcomeOf(start("first")).output();
    Files.writeString(folder.resolve("calls"), "");
  }

  private static StreamHandler handlerOf(StreamProgram program) {
    return new StreamHandler(
        program,
        Streams.settings(null, SizeLimits.DEFAULT),
        Provisions.none(),
        new NoGuard(),
        (item, line) -> {});
  }

  /** Starts the first item, and offers the others for pipelining. */
  private CompletableFuture<AttemptOutcome> start(String... items) {
    List<Assignment> others = new ArrayList<>();
    for (int index = 1; index < items.length; index++) {
      others.add(assignment(index, items[index], List::of));
    }
    return start(0, items[0], () -> others);
  }

  private CompletableFuture<AttemptOutcome> start(
      int index, String item, Supplier<List<Assignment>> ahead) {
    CompletableFuture<AttemptOutcome> ending = new CompletableFuture<>();
    handler.start(assignment(index, item, ahead), ending::complete);
    return ending;
  }

  private static Assignment assignment(int index, String item, Supplier<List<Assignment>> ahead) {
    return new Assignment("job", index, 1, 1, SLOT, Bytes.utf8(item), ahead);
  }

  private static AttemptOutcome outcomeOf(CompletableFuture<AttemptOutcome> ending)
      throws Exception {
    return ending.get(60, TimeUnit.SECONDS);
  }

  /** Checks that the call has succeeded in the process that was started first. */
  private void assertSucceeds(CompletableFuture<AttemptOutcome> ending) throws Exception {
    AttemptOutcome outcome = outcomeOf(ending);
    assertThat(outcome.kind()).isEqualTo(AttemptOutcome.Kind.DONE);
    assertThat(outcome.output()).isEqualTo(process);
  }

  private void assertSucceedsAhead(int index, String item) throws Exception {
    assertThat(handler.isAhead(SLOT)).isTrue();
    assertSucceeds(start(index, item, List::of));
  }

  /** Checks that the same process takes the next item, and has made no other calls than these. */
  private void assertGoesOnAfter(String... made) throws Exception {
    assertThat(handler.isAhead(SLOT)).isFalse();
    handler.takeBack(SLOT);
    assertSucceeds(start("next"));
    assertThat(calls()).isEqualTo(Stream.concat(Stream.of(made), Stream.of("next")).toList());
  }

  private void awaitCall(String name) {
    await().atMost(Duration.ofSeconds(60)).until(() -> calls().contains(name));
  }

  private void release() throws IOException {
    Files.writeString(folder.resolve("release"), "");
  }

  private List<String> calls() throws IOException {
    return Files.readAllLines(folder.resolve("calls"));
  }
}
