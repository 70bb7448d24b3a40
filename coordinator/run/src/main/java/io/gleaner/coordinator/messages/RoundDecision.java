package io.gleaner.coordinator.messages;

import io.gleaner.ledger.JobSnapshot;

/** What a command does with a Job that takes messages, and with the Job's log. */
public enum RoundDecision {
  /** Keeps the Job, and goes on taking the messages of its round. */
  CONTINUE_ROUND,
  /** Keeps the Job, and takes nothing. */
  RESUME,
  /** Gives the results of the Job, and takes nothing. */
  SHOW_END,
  /** Takes another round, and makes a Job of the whole log. */
  NEW_ROUND,
  /** Completes the log's last round if it is open, and makes a Job of the whole log. */
  USE_LOG,
  /** Refuses, because the results of the Job do not cover the log. */
  REFUSE_LATER_MESSAGES,
  /** Refuses, because nothing says which of the logged messages have run. */
  REFUSE_LOST_JOB;

  /** What the ledger has under the Job's name. */
  public enum JobState {
    GONE,
    UNSEALED,
    SEALED,
    ENDED;

    public static JobState of(JobSnapshot job) {
      if (job.ended()) {
        return ENDED;
      }
      return job.total() < 0 ? UNSEALED : SEALED;
    }
  }

  /**
   * Decides what to do.
   *
   * @param laterMessages whether the log has messages that are not in the Job's list
   * @param update whether {@code --update} or {@code --refresh} is given
   * @param redo whether a redo is to begin
   */
  public static RoundDecision of(
      JobState job, boolean laterMessages, boolean update, boolean redo) {
    return switch (job) {
      case UNSEALED -> redo ? USE_LOG : CONTINUE_ROUND;
      case SEALED -> redo ? USE_LOG : RESUME;
      case ENDED -> {
        if (laterMessages) {
          yield update || redo ? USE_LOG : REFUSE_LATER_MESSAGES;
        }
        yield update ? NEW_ROUND : redo ? USE_LOG : SHOW_END;
      }
      case GONE -> {
        if (laterMessages && !redo) {
          yield REFUSE_LOST_JOB;
        }
        yield laterMessages && !update ? USE_LOG : NEW_ROUND;
      }
    };
  }

  /** Returns whether the existing Job stays as it is. */
  public boolean keepsJob() {
    return this != NEW_ROUND && this != USE_LOG;
  }
}
