package io.gleaner.coordinator.watch.progress;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SoloWaiters;
import io.gleaner.ledger.Specs;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

@NullMarked
class RunSummaryTest {
  @Test
  void a_complete_run_is_one_glance() {
    assertThat(sentence("complete", 5_000, 5_000, 0, 0, 0, 12_315))
        .isEqualTo("complete: 5,000 items done, 12.3 s, 406/s.");
    assertThat(sentence("complete", 1, 1, 0, 0, 1, 300_000))
        .isEqualTo("complete: 1 item done, 1 retry, 5 min 00 s, 0.003/s.");
  }

  @Test
  void a_failed_one_says_how_much_is_missing() {
    assertThat(sentence("failed", 500, 497, 3, 0, 6, 10_000))
        .isEqualTo("failed: 497 of 500 items done, 3 failed, 6 retries, 10.0 s, 50.0/s.");
    assertThat(sentence("failed (DeadlineExceeded)", 500, 400, 3, 0, 0, 10_000))
        .isEqualTo(
            "failed (DeadlineExceeded): 400 of 500 items done, 3 failed, 97 left, 10.0 s, 40.3/s.");
  }

  @Test
  void what_was_done_before_does_not_make_this_run_faster() {
    assertThat(sentence("complete", 500, 500, 0, 400, 0, 10_000))
        .isEqualTo("complete: 500 items done, 100 in this run, 10.0 s, 10.0/s.");
    assertThat(sentence("not finished", 500, 400, 0, 400, 0, 10_000)).endsWith(" done, 10.0 s.");
  }

  @Test
  void an_unfinished_run_says_whether_it_knows_all_items() {
    assertThat(sentence("not finished", 5, 3, 0, 0, 0, 1_000))
        .isEqualTo("not finished: 3 of 5 items done, 1.0 s, 3.00/s.");
    assertThat(sentence("not finished", -1, 3, 0, 0, 0, 1_000))
        .startsWith("not finished: 3 items done, the input was not read to its end, 1.0 s");
  }

  @Test
  void an_empty_input_is_said_to_be_empty() {
    assertThat(sentence("complete", 0, 0, 0, 0, 0, 10))
        .isEqualTo("complete: the input was empty, there was nothing to do.");
  }

  @Test
  void durations_are_readable_at_any_length() {
    assertThat(Texts.duration(0)).isEqualTo("0.0 s");
    assertThat(Texts.duration(59_999)).isEqualTo("59.9 s");
    assertThat(Texts.duration(60_000)).isEqualTo("1 min 00 s");
    assertThat(Texts.duration(3_599_999)).isEqualTo("59 min 59 s");
    assertThat(Texts.duration(3_600_000)).isEqualTo("1 h 00 min");
    assertThat(Texts.duration(27 * 3_600_000L)).isEqualTo("1 d 03 h");
  }

  private static String sentence(
      String verdict, long total, long done, long failed, long before, long retries, long millis) {
    Phase phase =
        verdict.equals("complete")
            ? Phase.COMPLETE
            : verdict.startsWith("failed") ? Phase.FAILED : Phase.ACTIVE;
    String reason = verdict.endsWith(")") ? "DeadlineExceeded" : "FailedItems";
    JobView view = new JobView(phase, reason, false, true, 1);
    LedgerSpec spec = Specs.of("{}");
    JobSnapshot end =
        new JobSnapshot(
            "x",
            "u",
            1,
            spec,
            view,
            false,
            0,
            total,
            total,
            done,
            failed,
            0,
            retries,
            0,
            0,
            0,
            0,
            "",
            0,
            List.of(),
            0,
            0,
            List.of(),
            -1,
            SoloWaiters.NONE);
    return RunSummary.of(end, before, millis);
  }
}
