package io.gleaner.coordinator.watch.progress;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.results.output.OutputPlace;
import io.gleaner.coordinator.results.output.OutputPlace.Shown;
import io.gleaner.coordinator.results.output.OutputPrinter;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import io.gleaner.ledger.WorkerInfo;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.util.Collections;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalLong;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class ProgressTest {
  private static final String ERASE = "\r\u001b[K";

  private final ByteArrayOutputStream screen = new ByteArrayOutputStream();
  private final PrintStream err = new PrintStream(screen, true, UTF_8);
  private long now = 1_000;

  @Test
  void detailsStandBelowTheLineAndMakeRoomWithIt() {
    Progress progress = progress(true);
    progress.filling(1);
    progress.details(List.of("a", "b"));
    screen.reset();

    progress.tell("hello");
    progress.end();
    progress.details(List.of("late"));

    String gone = ERASE + "\u001b[J";
    String below = "\u001b[?7l\na\nb\u001b[?7h\u001b[2A\r";
    assertThat(screen.toString(UTF_8))
        .isEqualTo(gone + "gleaner: hello\n" + below + "1 item published" + gone);
  }

  @Test
  void aLineSaysHowFarHowFastAndHowLong() {
    assertThat(line(sealed(1000, 449, 1, 4), 40.6, 100))
        .isEqualTo(
            "[########............] 449 of 1,000 done (44 %), 1 failed, 4 running, 40.6/s, 14 s"
                + " left");
  }

  @Test
  void whileFillingTheTotalIsNotKnown() {
    JobSnapshot counts = job(1200, -1, 300, 0, 4, 0);
    assertThat(line(counts, 12, 100)).isEqualTo("300 done of 1,200 so far, 4 running, 12.0/s");
  }

  @Test
  void aPauseThatAnExitCodeHasAskedForIsSaidInPlaceOfAForecast() {
    JobSnapshot counts = job(10, 10, 3, 0, 0, 27_400);
    assertThat(line(counts, 12, 100)).endsWith("3 of 10 done (30 %), 0 running, paused for 28 s");
  }

  @Test
  void aResumedRunSaysThatItChecksItsInputUntilItIsThrough() {
    Progress progress = progress(true);
    JobSnapshot job = sealed(5_000, 449, 0, 0);
    progress.update(job, OptionalLong.of(5_000), OptionalLong.of(1_200));
    assertThat(screen.toString(UTF_8))
        .endsWith("checking that the input is the same as before: 1,200 of 5,000 items");
    now += 100;
    progress.update(job, OptionalLong.of(5_000), OptionalLong.empty());
    assertThat(screen.toString(UTF_8)).endsWith("449 of 5,000 done (8 %), 0 running");
  }

  @Test
  void aResumedRunHasNotDoneMoreThanThereIs() {
    JobSnapshot counts = job(17, -1, 18, 0, 0, 0);
    assertThat(line(counts, 0, 100)).isEqualTo("18 done of 18 so far, 0 running");
  }

  @Test
  void ofAJobThatIsOnlyFilledItSaysHowManyItemsArePublished() {
    Progress progress = progress(false);
    progress.filling(0);
    now += 2_000;
    progress.filling(1);
    now += 1_000;
    progress.filling(2_000);
    now += 4_000;
    progress.filling(5_001);
    now += 5_000;
    progress.filling(5_001);
    assertThat(screen.toString(UTF_8).lines())
        .containsExactly(
            "gleaner: 1 item published, 0.500/s", "gleaner: 5,001 items published, 714/s");
  }

  @Test
  void theBarAndThePercentageBothLeaveOutFailedItems() {
    assertThat(lineWithoutRate(sealed(10, 5, 5, 0)))
        .startsWith("[##########..........] 5 of 10 done (50 %), 5 failed");
  }

  @Test
  void hundredPercentIsSaidOnlyOfAll() {
    assertThat(line(sealed(1000, 999, 0, 1), 1, 100)).contains("(99 %)");
    assertThat(line(sealed(1000, 999, 1, 0), 1, 100)).contains("(99 %)").doesNotContain("left");
    assertThat(line(sealed(0, 0, 0, 0), 0, 100)).contains("(100 %)");
  }

  @Test
  void withoutARateThereIsNoForecast() {
    assertThat(lineWithoutRate(sealed(10, 1, 0, 1))).doesNotContain("left").doesNotContain("/s");
    assertThat(line(sealed(10, 1, 0, 1), 0, 100)).doesNotContain("left");
  }

  @Test
  void noLineIsWiderThanTheScreenAndTheCountOutlivesTheRest() {
    JobSnapshot counts = sealed(1_000_000, 123_456, 789, 16);
    for (int width = 0; width < 120; width++) {
      String line = line(counts, 1234.5, width);
      assertThat(line.length()).isLessThanOrEqualTo(width);
      if (width >= 25) {
        assertThat(line).contains("123,456 of 1,000,000 done");
      }
    }
    assertThat(line(counts, 1234.5, 40)).contains("789 failed");
  }

  @Test
  void onATerminalOneLineIsRewrittenInPlace() {
    Progress progress = progress(true);
    update(progress, sealed(2, 0, 0, 1));
    now += 200;
    update(progress, sealed(2, 1, 0, 1));
    assertThat(text())
        .startsWith(ERASE + "[")
        .contains("0 of 2 done")
        .contains(ERASE + "[##########")
        .doesNotContain("\n");
  }

  @Test
  void aTerminalIsNotDrawnOnMoreOftenThanAPersonCanSee() {
    Progress progress = progress(true);
    update(progress, sealed(2, 0, 0, 1));
    now += 50;
    update(progress, sealed(2, 1, 0, 1));
    assertThat(text()).doesNotContain("1 of 2");
  }

  @Test
  void elsewherePlainLinesComeSeldomAndOnlyWhenSomethingChanged() {
    Progress progress = progress(false);
    for (int done : new int[] {0, 1, 2, 3, 3, 3, 3, 3, 4}) {
      update(progress, sealed(9, done, 0, 1));
      now += 2_000;
    }
    progress.end();
    assertThat(text().lines())
        .containsExactly(
            "gleaner: 1 of 9 done (11 %), 1 running, 0.500/s, 16 s left",
            "gleaner: 3 of 9 done (33 %), 1 running, 0.500/s, 12 s left",
            "gleaner: 4 of 9 done (44 %), 1 running, 0.250/s, 20 s left");
  }

  @Test
  void aLogOfHoursCanBeRead() {
    Progress progress = progress(false);
    for (int second = 0; second < 36_000; second++) {
      update(progress, sealed(36_000, second, 0, 1));
      now += 1_000;
    }
    assertThat(text().lines().count()).isBetween(600L, 660L);
  }

  @Test
  void resultsAreNeverMixedWithTheLine() {
    Progress progress = progress(true);
    OutputPrinter printer = new OutputPrinter(err, false, progress, OutputPlace.UNKNOWN);
    update(progress, sealed(2, 0, 0, 1));
    String line = text().substring(ERASE.length());
    screen.reset();
    printer.print(Bytes.EMPTY, Bytes.utf8("a\n"), Shown.NOTHING);
    printer.flush();
    assertThat(text()).isEqualTo(ERASE + "a\n" + line);
    screen.reset();
    printer.print(Bytes.EMPTY, Bytes.utf8("no newline"), Shown.NOTHING);
    printer.flush();
    assertThat(text()).isEqualTo(ERASE + "no newline\n" + line);
    screen.reset();
    progress.tell("worker 2 left");
    assertThat(text()).isEqualTo(ERASE + "gleaner: worker 2 left\n" + line);
    screen.reset();
    progress.end();
    assertThat(text()).isEqualTo(ERASE);
  }

  @Test
  void theLineStaysAwayWhileAPipeMayBringResultsToTheSameTerminal() throws IOException {
    Progress progress = progress(true);
    update(progress, sealed(2, 0, 0, 1));
    now += 200;
    screen.reset();
    progress.pipe().makeRoomFor(() -> true);
    update(progress, sealed(2, 1, 0, 1));
    assertThat(text()).isEqualTo(ERASE);
    now += 100;
    update(progress, sealed(2, 1, 0, 1));
    assertThat(text()).startsWith(ERASE + ERASE + "[").contains("1 of 2 done");
  }

  @Test
  void afterItsEndNothingIsDrawnAnyMore() {
    Progress progress = progress(true);
    update(progress, sealed(2, 0, 0, 1));
    progress.end();
    screen.reset();
    now += 200;
    progress.tell("interrupted");
    update(progress, sealed(2, 1, 0, 1));
    assertThat(text()).isEqualTo("gleaner: interrupted" + System.lineSeparator());
  }

  @Test
  void anOutputWithoutANewlineBeforeTheFirstDrawingIsNotErased() {
    Progress progress = progress(true);
    OutputPrinter printer = new OutputPrinter(err, false, progress, OutputPlace.UNKNOWN);
    printer.print(Bytes.EMPTY, Bytes.utf8("abc"), Shown.NOTHING);
    printer.flush();
    update(progress, sealed(2, 1, 0, 1));
    assertThat(text()).startsWith("abc\n" + ERASE);
  }

  @Test
  void aProgramHasAnObjectASecondAndTheLastFigures() {
    Progress progress = progress(true).asJson();
    update(progress, sealed(3, 0, 0, 1));
    now += 500;
    update(progress, sealed(3, 1, 0, 1));
    now += 500;
    update(progress, sealed(3, 1, 0, 1));
    now += 200;
    update(progress, sealed(3, 2, 1, 0));
    progress.end();
    progress.end();
    assertThat(text().lines())
        .containsExactly(
            "{\"total\":3,\"filled\":3,\"done\":0,\"failed\":0,\"running\":1,\"perSecond\":0.000}",
            "{\"total\":3,\"filled\":3,\"done\":1,\"failed\":0,\"running\":1,\"perSecond\":2.000}",
            "{\"total\":3,\"filled\":3,\"done\":2,\"failed\":1,\"running\":0,\"perSecond\":2.500}");
  }

  @Test
  void theLeadersEstimateReplacesTheOneFromTheRate() {
    assertThat(line(job(9, 9, 0, 0, 2, 0, 40_000), 0, 200)).endsWith("2 running, 40 s left");
    assertThat(line(job(9, 9, 1, 0, 2, 0, 40_000), 1, 200)).endsWith("/s, 40 s left");
    assertThat(line(job(9, 9, 1, 0, 2, 0, 0), 1, 200)).endsWith("/s");
  }

  private Progress progress(boolean terminal) {
    return new Progress(err, terminal, () -> 80, () -> now);
  }

  private String text() {
    return screen.toString(UTF_8);
  }

  private static JobSnapshot sealed(long total, long done, long failed, long running) {
    return job(total, total, done, failed, running, 0);
  }

  private static JobSnapshot job(
      long mark, long total, long done, long failed, long running, long pausedMillis) {
    return job(mark, total, done, failed, running, pausedMillis, -1);
  }

  private static JobSnapshot job(
      long mark,
      long total,
      long done,
      long failed,
      long running,
      long pausedMillis,
      long estimate) {
    WorkerInfo worker =
        new WorkerInfo("w", "h", 1, "running", 0, 99, 99, Collections.emptySortedMap());
    return new JobSnapshot(
        "pi",
        "u",
        1,
        Specs.of("{}"),
        new JobView(Phase.ACTIVE, "", false, false, 1),
        false,
        0,
        mark,
        total,
        done,
        failed,
        running,
        0,
        0,
        0,
        0,
        pausedMillis,
        "",
        0,
        List.of(new RegisteredWorker(worker, 0, 0)),
        0,
        0,
        List.of(),
        estimate,
        SoloWaiters.NONE);
  }

  private static void update(Progress progress, JobSnapshot job) {
    progress.update(job, total(job));
  }

  private static OptionalLong total(JobSnapshot job) {
    return job.total() < 0 ? OptionalLong.empty() : OptionalLong.of(job.total());
  }

  private static String line(JobSnapshot job, double rate, int width) {
    return ProgressLine.format(
        job, ListCounts.ofLedger(job, total(job)), OptionalDouble.of(rate), width, true);
  }

  private static String lineWithoutRate(JobSnapshot job) {
    return ProgressLine.format(
        job, ListCounts.ofLedger(job, total(job)), OptionalDouble.empty(), 100, true);
  }
}
