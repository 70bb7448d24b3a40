package io.gleaner.faults.check;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the invariant about what coordinators have delivered when they exit. */
class WholeResultsTest {
  @Test
  void an_exit_0_with_every_result_violates_nothing() {
    assertThat(Invariants.check(Plot.sound().delivered("run-1", 0, 0, 1).evidence())).isEmpty();
  }

  @Test
  void a_result_that_arrives_only_after_an_exit_0_is_seen() {
    assertThat(seen(Plot.sound().delivered("run-1", 0, 0).delivered("run2-1", 0, 0, 1)))
        .containsExactly("run-1 exited 0 without a result of item 1");
  }

  @Test
  void a_dead_letter_needs_a_result_but_an_item_that_has_not_ended_does_not() {
    assertThat(seen(Plot.sound().notDone(1).dead(1).delivered("run-1", 0, 0))).hasSize(1);
    assertThat(seen(Plot.sound().notDone(1).delivered("run-1", 0, 0))).isEmpty();
  }

  @Test
  void a_coordinator_that_is_killed_or_fails_for_another_reason_may_lack_results() {
    assertThat(seen(Plot.sound().delivered("run-1", 137).delivered("run-2", 1, 0))).isEmpty();
  }

  @Test
  void an_exit_1_for_missing_results_is_seen() {
    assertThat(seen(Plot.sound().reportedMissing("run-1", 1)))
        .containsExactly("run-1 exited 1 for missing results, though the results file survived");
    assertThat(seen(Plot.sound().reportedMissing("run-1", 137))).isEmpty();
  }

  private static List<String> seen(Plot plot) {
    return new WholeResults().violations(plot.evidence());
  }
}
