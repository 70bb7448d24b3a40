package io.gleaner.coordinator.messages;

import java.util.Arrays;

/** Why a round has ended. */
enum EndReason {
  DRAINED("drained", "the waiting messages were taken", false),
  END_MESSAGE("end-message", "the end message came", false),
  SILENCE("silence", "no message came in time", false),
  TOO_MANY_IDS("too-many-ids", "it cannot remember more message ids", true),
  LOG_FULL("log-full", "one Job cannot have more items", true),
  DEADLINE("deadline", "it had lasted as long as the Job's deadline", true),
  JOB_ENDED("job-ended", "the Job had ended", true);

  /** The word in the log. */
  final String word;

  /** The clause that follows "because" in the summary. */
  final String clause;

  /** Whether the round has ended before the user wanted it to. */
  final boolean isEarly;

  EndReason(String word, String clause, boolean isEarly) {
    this.word = word;
    this.clause = clause;
    this.isEarly = isEarly;
  }

  static EndReason of(String word) {
    return Arrays.stream(values())
        .filter(reason -> reason.word.equals(word))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("unknown reason " + word));
  }
}
