package io.gleaner.worker.itemlog;

import static io.gleaner.itemlog.LogStream.HEAD_BYTES;
import static io.gleaner.itemlog.LogStream.STDERR;
import static io.gleaner.itemlog.LogStream.STDOUT;
import static io.gleaner.itemlog.LogStream.TAIL_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.item.Bytes;
import io.gleaner.itemlog.LogRecord;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogRecord.Piece;
import io.gleaner.itemlog.LogRecord.Status;
import io.gleaner.itemlog.LogSink;
import io.gleaner.itemlog.LogStream;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.Stopwatch;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class LogRecorderTest {
  private static final Stopwatch WATCH = new Stopwatch(1_000, 0);
  private static final AttemptOutcome DONE = WATCH.outcome(Kind.DONE, 0, Bytes.EMPTY, "", "");

  private final LogRecorder recorder = new LogRecorder("w", () -> {});
  private final Assignment first = assignment(0);

  @Test
  void aQuickSilentSuccessLeavesNoRecord() {
    recorder.began(first, WATCH);
    assertThat(recorder.take(0)).isEmpty();
    recorder.ended(first, DONE, false);

    assertThat(recorder.endings()).isZero();
    assertThat(recorder.take(0)).isEmpty();
  }

  @Test
  void aLongSilentAttemptIsAnnouncedOnce() {
    recorder.began(first, WATCH);

    assertThat(recorder.take(1_000_000_000L)).hasSize(1);
    assertThat(recorder.take(2_000_000_000L)).isEmpty();
  }

  @Test
  void writesKeepTheirOrderAndAStoppedAttemptIsInterrupted() {
    recorder.began(first, WATCH);
    write(first, STDOUT, "a");
    write(first, STDOUT, "b");
    write(first, STDERR, "c");
    write(first, STDOUT, "d");
    recorder.ended(first, WATCH.failed("killed"), true);

    LogRecord record = recorder.take(0).get(0);
    assertThat(record.pieces())
        .containsExactly(piece(STDOUT, 0, "ab"), piece(STDERR, 0, "c"), piece(STDOUT, 2, "d"));
    assertThat(ending(record).status()).isEqualTo(Status.INTERRUPTED);
  }

  @Test
  void theStackTraceOfAJavaHandlerBecomesItsStandardError() {
    recorder.began(first, WATCH);
    recorder.ended(first, WATCH.failed(Kind.FAILED, 1, "it threw", "trace"), false);

    assertThat(recorder.take(0).get(0).pieces()).containsExactly(piece(STDERR, 0, "trace"));
  }

  @Test
  void outputOfAnAttemptThatHasEndedIsNotGivenToTheNext() {
    recorder.began(first, WATCH);
    recorder.ended(first, DONE, false);
    recorder.began(assignment(1), WATCH);
    write(first, STDERR, "late");

    assertThat(recorder.take(0)).isEmpty();
  }

  @Test
  void aFloodKeepsItsHeadAndItsNewestBytes() {
    byte[] all = new byte[3 * HEAD_BYTES + 123];
    new Random(1).nextBytes(all);
    recorder.began(first, WATCH);
    for (int from = 0; from < all.length; from += 60_000) {
      byte[] part = Arrays.copyOfRange(all, from, Math.min(all.length, from + 60_000));
      recorder.write(first, STDOUT, part, part.length);
    }

    int tail = all.length - TAIL_BYTES;
    List<Piece> expected =
        List.of(
            new Piece(STDOUT, 0, Bytes.wrap(Arrays.copyOf(all, HEAD_BYTES))),
            new Piece(STDOUT, tail, Bytes.wrap(Arrays.copyOfRange(all, tail, all.length))));
    assertThat(recorder.take(0).get(0).pieces().equals(expected)).isTrue();
  }

  @Test
  void outputThatNobodyTakesIsDroppedButStillCounted() {
    byte[] head = new byte[HEAD_BYTES];
    for (int index = 0; index < 40; index++) {
      recorder.began(assignment(index), WATCH);
      recorder.write(assignment(index), STDOUT, head, head.length);
      recorder.ended(assignment(index), DONE, false);
    }

    List<LogRecord> records = recorder.take(0);
    assertThat(records).hasSize(40).allMatch(it -> ending(it).stdoutBytes() == HEAD_BYTES);
    assertThat(records.stream().filter(it -> !it.pieces().isEmpty()).count())
        .isEqualTo(LogRecorder.MAX_PENDING_BYTES / HEAD_BYTES);
  }

  @Test
  void aSinkThatHangsDoesNotBlockTheWorker() {
    CompletableFuture<List<LogRecord>> entered = new CompletableFuture<>();
    CompletableFuture<Boolean> released = new CompletableFuture<>();
    LogSink hanging =
        records -> {
          entered.complete(records);
          released.join();
        };
    try (LogShipper shipper = LogShipper.start("w", hanging)) {
      shipper.began(first, WATCH);
      shipper.write(first, STDOUT, new byte[1], 1);
      assertThat(entered.join()).hasSize(1);

      shipper.began(assignment(1), WATCH);
      shipper.ended(assignment(1), WATCH.failed("failed"), new Unstopped());
      shipper.began(first, WATCH);

      // If each round waited for the sink, even briefly, the test would time out.
      for (int i = 0; i < 10_000; i++) {
        shipper.write(first, STDOUT, new byte[10_000], 10_000);
        shipper.flush();
      }
      released.complete(true);
    }
  }

  private static final class Unstopped implements RunningAttempt {
    @Override
    public void terminate() {}

    @Override
    public void kill() {}
  }

  private void write(Assignment assignment, LogStream stream, String text) {
    recorder.write(assignment, stream, Bytes.utf8(text).array(), text.length());
  }

  private static Ending ending(LogRecord record) {
    return Objects.requireNonNull(record.ending());
  }

  private static Piece piece(LogStream stream, long offset, String text) {
    return new Piece(stream, offset, Bytes.utf8(text));
  }

  private static Assignment assignment(long index) {
    return new Assignment("job", index, 1, 100 + index, 1, Bytes.utf8("item"), List::of);
  }
}
