package io.gleaner.worker.handler.output;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.gleaner.config.SizeLimits;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.LargeOutput;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.MemoryByteStreams;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Stopwatch;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
@Timeout(60)
class OutputsTest {
  private static final int INLINE = 100_000;
  private static final Assignment ATTEMPT =
      new Assignment("job", 4, 1, 99, 1, Bytes.utf8("item"), List::of);

  @TempDir private Path folder;
  private final MemoryByteStreams streams = new MemoryByteStreams();
  private final ResultMemory memory = new ResultMemory(INLINE);
  private final List<String> notices = new CopyOnWriteArrayList<>();
  private final AtomicBoolean stopped = new AtomicBoolean();

  @Test
  void anOutputIsInsideItsResultUpToTheThresholdAndInTheAttemptsFileBeyondIt() {
    Outputs outputs = local(SizeLimits.UNLIMITED);

    assertThat(deliver(outputs, random(INLINE)).output()).isEqualTo(random(INLINE));
    assertThat(folder).isEmptyDirectory();

    AttemptOutcome large = deliver(outputs, random(INLINE + 1));
    assertThat(large.output()).isEqualTo(Bytes.EMPTY);
    assertThat(large.large()).isEqualTo(new LargeOutput("output/4.99.stdout", INLINE + 1));
    assertThat(folder.resolve(large.large().name())).hasBinaryContent(random(INLINE + 1).array());
  }

  @Test
  void aLimitAppliesToLargeOutputTooAndLeavesNoFile() {
    AttemptOutcome outcome = deliver(local(3L * INLINE), random(3 * INLINE + 1));

    assertThat(outcome.kind()).isEqualTo(Kind.FAILED_FOR_GOOD);
    assertThat(outcome.error()).contains("300,000 bytes", "--max-result");
    assertThat(outcome.outputSize()).isZero();
    assertThat(folder.resolve("output")).isEmptyDirectory();
  }

  @Test
  void aSmallOutputWaitsOnDiskWhileOthersUseTheMemoryAndIsStillInsideItsResult() {
    Outputs outputs = local(SizeLimits.UNLIMITED);
    try (OutputBuffer other = outputs.scratch(ATTEMPT, INLINE, stopped::get);
        OutputBuffer output = outputs.buffer(ATTEMPT, stopped::get)) {
      other.write(random(INLINE).array(), 0, INLINE);
      output.write(random(INLINE).array(), 0, INLINE);

      assertThat(folder.resolve("output/4.99.stdout")).hasSize(INLINE);
      assertThat(outputs.deliver(done(), output, ATTEMPT, Stopwatch.start()).output())
          .isEqualTo(random(INLINE));
    }
    assertThat(folder.resolve("output")).isEmptyDirectory();
    assertThat(memory.tryBuffer(INLINE)).as("the memory is free again").isTrue();
  }

  @Test
  void aResultWaitsWhileTooManyAreUncommitted() throws InterruptedException {
    Outputs outputs = local(SizeLimits.UNLIMITED);
    deliver(outputs, random(INLINE));
    CompletableFuture<AttemptOutcome> second = new CompletableFuture<>();
    Thread slot = new Thread(() -> second.complete(deliver(outputs, random(INLINE))));

    slot.start();
    await().until(() -> slot.getState() == Thread.State.TIMED_WAITING);
    assertThat(second).isNotDone();
    memory.recount(() -> 0);

    assertThat(second.join().output()).isEqualTo(random(INLINE));
    slot.join();
  }

  @Test
  void withoutACollectorAnAttemptSaysWhyItWaitsAndCanBeStopped() {
    Outputs outputs = outputs(SizeLimits.UNLIMITED, null);

    CompletableFuture<AttemptOutcome> outcome =
        CompletableFuture.supplyAsync(() -> deliver(outputs, random(INLINE + 1)));

    await().atMost(Duration.ofSeconds(40)).until(() -> !notices.isEmpty());
    assertThat(notices.get(0)).contains("100,001 bytes", "gleaner results job --follow");
    assertThat(outcome).isNotDone();
    stopped.set(true);
    assertThat(outcome.join().kind()).isEqualTo(Kind.FAILED);
    assertThat(outcome.join().outputSize()).isZero();
  }

  @Test
  void anOutputThatCannotBeWrittenFailsTheAttemptWithTheReason() {
    Path gone = folder.resolve("deleted/attempts");

    AttemptOutcome outcome =
        deliver(outputs(SizeLimits.UNLIMITED, new AttemptFolder(gone)), random(INLINE + 1));

    assertThat(outcome.kind()).isEqualTo(Kind.HOST_FAILED);
    assertThat(outcome.error())
        .isEqualTo("its output cannot be stored in " + gone + ": no such file or folder");
  }

  private Outputs local(long limit) {
    return outputs(limit, new AttemptFolder(folder));
  }

  private Outputs outputs(long limit, @Nullable AttemptFolder disk) {
    return new Outputs(
        limit,
        INLINE,
        INLINE,
        new AttemptStreams(disk, () -> streams),
        memory,
        Notices.to(notices::add));
  }

  private AttemptOutcome deliver(Outputs outputs, Bytes bytes) {
    try (OutputBuffer output = outputs.buffer(ATTEMPT, stopped::get)) {
      for (int at = 0; at < bytes.size(); at += 7_000) {
        output.write(bytes.array(), at, Math.min(7_000, bytes.size() - at));
      }
      return outputs.deliver(done(), output, ATTEMPT, Stopwatch.start());
    }
  }

  private static AttemptOutcome done() {
    return Stopwatch.start().outcome(Kind.DONE, 0, Bytes.EMPTY, "", "");
  }

  private static Bytes random(int size) {
    byte[] bytes = new byte[size];
    new Random(size).nextBytes(bytes);
    return Bytes.wrap(bytes);
  }
}
