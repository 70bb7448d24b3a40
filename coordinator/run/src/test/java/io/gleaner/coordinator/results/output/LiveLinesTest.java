package io.gleaner.coordinator.results.output;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.results.output.OutputPrinter.Screen;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.item.OutputFile;
import io.gleaner.item.WorkItem;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.itemlog.LogRecord;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogRecord.Piece;
import io.gleaner.itemlog.LogRecord.Status;
import io.gleaner.itemlog.LogStream;
import io.gleaner.itemlog.LogWriter;
import io.gleaner.itemlog.LoggedAttempt;
import io.gleaner.ledger.ItemResult;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LiveLinesTest {
  private static final long START = 1_000;
  private static final LoggedAttempt A = attempt(0, 1, START);
  private static final LoggedAttempt B = attempt(1, 2, START);

  @TempDir private Path state;
  private final ByteArrayOutputStream out = new ByteArrayOutputStream();
  private final List<String> notices = new ArrayList<>();
  private long now = START;
  private LogFolder folder;
  private LogWriter writer;
  private LiveLines live;

  @BeforeEach
  void open() {
    folder = new LogFolder(new AttemptFolder(state.resolve("attempts")));
    writer = LogWriter.ofWorker(folder, 1);
    live = live(false);
  }

  @Test
  void linesOfTwoItemsNeverMix() {
    write(A, 0, "one\ntw");
    write(B, 0, "other\n");
    assertThat(update()).isEqualTo("i0\tone\ni1\tother\n");

    write(A, 6, "o\nrest");
    assertThat(update()).isEqualTo("i0\ttwo\n");
    assertThat(live.finish(0, result("one\ntwo\nrest"))).isEqualTo("one\ntwo\n".length());
  }

  @Test
  void whatFollowsAGapIsLeftToTheResult() {
    write(A, 0, "one\nt");
    write(A, 8, "three\n");

    assertThat(update()).isEqualTo("i0\tone\n");
    assertThat(notices).singleElement().asString().contains("too much to follow");
    assertThat(live.finish(0, result("one\ntwo\nthree\n"))).isEqualTo(4);
  }

  @Test
  void aFailedAttemptEndsItsLineAndIsNotTakenForTheResult() {
    write(A, 0, "half");
    writer.append(List.of(new LogRecord(A, List.of(), new Ending(Status.FAILED, "x", 1, 4, 0))));

    assertThat(update()).isEqualTo("i0\thalf\n");
    assertThat(live.finish(0, result("whole\n"))).isZero();
  }

  @Test
  void aLogThatArrivesAfterItsResultIsNotPrinted() {
    assertThat(live.finish(0, result("one\n"))).isZero();
    write(A, 0, "one\n");

    assertThat(update()).isEmpty();
  }

  @Test
  void anAttemptOfAnEarlierRunAppearsOnlyIfItPrintsAgain() {
    LoggedAttempt old = attempt(0, 1, START - 1);
    write(old, 0, "one\n");
    assertThat(update()).isEmpty();

    write(old, 4, "two\n");
    assertThat(update()).isEqualTo("i0\tone\ni0\ttwo\n");
  }

  @Test
  void linesWaitForTheirItemsTurn() {
    write(B, 0, "second\n");
    live.update(index -> index == 0);
    assertThat(out.size()).isZero();

    assertThat(update()).isEqualTo("i1\tsecond\n");
  }

  @Test
  void aPipeGetsEachStateOfAProgressBarWithItsTag() {
    write(A, 0, "10%\r20%\r");
    assertThat(update()).isEqualTo("i0\t10%\r");

    write(A, 8, "\n");
    assertThat(update()).isEqualTo("i0\t20%\r\n");
  }

  @Test
  void aTerminalGetsAProgressBarAsALineNowAndThen() {
    live = live(true);
    write(A, 0, "\r10%\r20%");
    assertThat(update()).isEmpty();

    now += LiveLines.PROGRESS_INTERVAL_MILLIS;
    assertThat(update()).isEqualTo("i0\t20%\n");
    write(A, 8, "\r30%\r100%\n");
    assertThat(update()).isEqualTo("i0\t100%\n");
  }

  @Test
  void theStandardErrorOfARemoteWorkerIsShown() {
    Piece piece = new Piece(LogStream.STDERR, 0, Bytes.utf8("warning\n"));
    writer.append(List.of(new LogRecord(A, List.of(piece), null)));

    assertThat(update()).isEmpty();
    assertThat(notices).containsExactly("[item 1 \"i0\"] warning");
  }

  private LiveLines live(boolean terminal) {
    OutputPrinter printer = new OutputPrinter(out, false, Screen.NONE, OutputPlace.UNKNOWN);
    return new LiveLines(
        folder,
        LogFeed.NONE,
        new LiveLines.Display(
            printer,
            WorkItem::body,
            terminal,
            Notices.to(notices::add),
            worker -> false,
            ItemNames.WITHOUT_KEY),
        () -> Instant.ofEpochMilli(now));
  }

  private String update() {
    out.reset();
    live.update(index -> true);
    return out.toString(UTF_8);
  }

  private void write(LoggedAttempt attempt, long offset, String text) {
    Piece piece = new Piece(LogStream.STDOUT, offset, Bytes.utf8(text));
    writer.append(List.of(new LogRecord(attempt, List.of(piece), null)));
  }

  private static LoggedAttempt attempt(long index, long token, long startedAt) {
    return new LoggedAttempt(index, token, 1, "w", startedAt, Bytes.utf8("i" + index));
  }

  private static ItemResult result(String output) {
    return new ItemResult(
        0,
        0,
        A.item(),
        1,
        "w",
        true,
        0,
        START,
        1,
        Bytes.utf8(output),
        "",
        OutputFile.NONE,
        List.of());
  }
}
