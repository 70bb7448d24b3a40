package io.gleaner.coordinator.messages;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.coordinator.messages.RoundDecision.JobState;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RoundDecisionTest {
  @ParameterizedTest(name = "{0}, later messages: {1}")
  @CsvSource({
    // The Job, later messages, and then: the same line, an update, a redo, and both.
    "UNSEALED, false, CONTINUE_ROUND, CONTINUE_ROUND, USE_LOG, USE_LOG",
    "UNSEALED, true, CONTINUE_ROUND, CONTINUE_ROUND, USE_LOG, USE_LOG",
    "SEALED, false, RESUME, RESUME, USE_LOG, USE_LOG",
    "SEALED, true, RESUME, RESUME, USE_LOG, USE_LOG",
    "ENDED, false, SHOW_END, NEW_ROUND, USE_LOG, NEW_ROUND",
    "ENDED, true, REFUSE_LATER_MESSAGES, USE_LOG, USE_LOG, USE_LOG",
    "GONE, false, NEW_ROUND, NEW_ROUND, NEW_ROUND, NEW_ROUND",
    "GONE, true, REFUSE_LOST_JOB, REFUSE_LOST_JOB, USE_LOG, NEW_ROUND"
  })
  void everyStateHasItsDecision(
      JobState job,
      boolean later,
      RoundDecision same,
      RoundDecision update,
      RoundDecision redo,
      RoundDecision both) {
    assertThat(RoundDecision.of(job, later, false, false)).isEqualTo(same);
    assertThat(RoundDecision.of(job, later, true, false)).isEqualTo(update);
    assertThat(RoundDecision.of(job, later, false, true)).isEqualTo(redo);
    assertThat(RoundDecision.of(job, later, true, true)).isEqualTo(both);
  }
}
