package io.gleaner.coordinator.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class PauseNoticesTest {
  private static final String CAUSE = "item 1 has paused the Job for 5 s: exited with 75: HTTP 429";

  private final PauseNotices notices = new PauseNotices();
  private long done;
  private long pausedMillis = 5_000;

  @Test
  void aPauseBetweenTwoPollsIsShownButOneBeforeTheFirstIsNot() {
    pausedMillis = 0;
    assertThat(poll(0, 7)).isEmpty();
    assertThat(poll(1, 0)).isEqualTo(CAUSE);
    assertThat(poll(1_000)).isEmpty();
  }

  @Test
  void theIntervalsDoubleUpToAnHourAlsoDuringOneLongPause() {
    assertThat(poll(0, 0)).isEqualTo(CAUSE);
    assertThat(LongStream.range(1, 12_000).filter(second -> !poll(second).isEmpty()).toArray())
        .containsExactly(30, 90, 210, 450, 930, 1_890, 3_810, 7_410, 11_010);
  }

  @Test
  void aReminderSaysHowLongNothingHasSucceeded() {
    assertThat(poll(0, 0, 0, 0)).isEqualTo(CAUSE);
    done++;
    assertThat(poll(30, 1, 0)).startsWith("waiting again (" + CAUSE);
    assertThat(poll(90, 1, 0))
        .isEqualTo(
            "still waiting, and nothing has succeeded for at least 1 min 00 s ("
                + CAUSE
                + "). To end the Job, run: gleaner cancel ask");
  }

  @Test
  void anItemThatKeepsAskingIsNamed() {
    assertThat(poll(0, 0)).isEqualTo(CAUSE);
    assertThat(poll(10, 6, 6)).isEmpty();
    assertThat(poll(30, 6))
        .contains("The last 3 pauses all came from item 7 (exited with 75: HTTP 429)")
        .endsWith("gleaner cancel ask --item 7");
  }

  @Test
  void aPauseWithoutAReportIsShownToo() {
    assertThat(poll(0)).isEmpty();
    assertThat(poll(1)).startsWith("an item has paused the Job");
  }

  /** Returns the notice after the items with these indexes have asked for a pause. */
  private String poll(long second, long... indexes) {
    JobView view = new JobView(Phase.ACTIVE, "", false, false, 1);
    JobSummary job =
        new JobSummary(
            "ask",
            "u",
            1,
            Specs.of("{}"),
            view,
            false,
            0,
            9,
            9,
            done,
            0,
            0,
            0,
            0,
            0,
            0,
            pausedMillis,
            "",
            second * 1_000,
            List.of(),
            0,
            0,
            List.of(),
            -1,
            SoloWaiters.NONE);
    List<PauseReport> reports =
        Arrays.stream(indexes)
            .mapToObj(
                it -> new PauseReport(it, 5_000, "item " + (it + 1), "exited with 75", "HTTP 429"))
            .toList();
    return notices.next(job, reports).orElse("");
  }
}
