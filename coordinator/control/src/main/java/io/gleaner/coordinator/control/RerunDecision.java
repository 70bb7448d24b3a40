package io.gleaner.coordinator.control;

import static io.gleaner.coordinator.control.RerunFact.ABANDONED;
import static io.gleaner.coordinator.control.RerunFact.CANCELLED_IN_QUEUE;
import static io.gleaner.coordinator.control.RerunFact.COMPARES_TIMES;
import static io.gleaner.coordinator.control.RerunFact.COMPLETE;
import static io.gleaner.coordinator.control.RerunFact.ENDED;
import static io.gleaner.coordinator.control.RerunFact.ENDED_BY_UPDATE;
import static io.gleaner.coordinator.control.RerunFact.FILL;
import static io.gleaner.coordinator.control.RerunFact.FOLLOW;
import static io.gleaner.coordinator.control.RerunFact.HAS_WORKERS;
import static io.gleaner.coordinator.control.RerunFact.KEEPS_NO_RESULTS;
import static io.gleaner.coordinator.control.RerunFact.LEADS;
import static io.gleaner.coordinator.control.RerunFact.LEFT_OUT;
import static io.gleaner.coordinator.control.RerunFact.LIST_NOT_STORED;
import static io.gleaner.coordinator.control.RerunFact.LIST_STORED;
import static io.gleaner.coordinator.control.RerunFact.MESSAGES;
import static io.gleaner.coordinator.control.RerunFact.OTHER_LIST;
import static io.gleaner.coordinator.control.RerunFact.OTHER_SETTINGS;
import static io.gleaner.coordinator.control.RerunFact.OUTDATED;
import static io.gleaner.coordinator.control.RerunFact.REDO;
import static io.gleaner.coordinator.control.RerunFact.REDO_ALL;
import static io.gleaner.coordinator.control.RerunFact.REDO_SOME;
import static io.gleaner.coordinator.control.RerunFact.REFRESH;
import static io.gleaner.coordinator.control.RerunFact.REOPENED;
import static io.gleaner.coordinator.control.RerunFact.REREADABLE;
import static io.gleaner.coordinator.control.RerunFact.ROUND_KEEPS_JOB;
import static io.gleaner.coordinator.control.RerunFact.ROUND_REPLACES_JOB;
import static io.gleaner.coordinator.control.RerunFact.SAME_LIST;
import static io.gleaner.coordinator.control.RerunFact.SEALED;
import static io.gleaner.coordinator.control.RerunFact.TYPED;
import static io.gleaner.coordinator.control.RerunFact.UNDELIVERED;
import static io.gleaner.coordinator.control.RerunFact.UPDATE;
import static io.gleaner.coordinator.control.RerunFact.UPDATED;
import static io.gleaner.coordinator.control.RerunFact.UP_TO_DATE;
import static io.gleaner.coordinator.control.RerunFact.WANTS_NO_RESULTS;
import static io.gleaner.coordinator.control.RerunFact.WAS_RUNNING;

import io.gleaner.ledger.JobSnapshot;
import java.util.Set;

/**
 * What a run or a fill does with the Job that has its name. Some facts are costly or change
 * something when they are found out, so the decision may be a question. {@link RerunInquiry} then
 * adds the answer to the facts, and asks again.
 */
public enum RerunDecision {
  /** Creates the Job, because the name has none. */
  CREATE,
  /** Opens the Job as it is. The input is compared with it later. */
  RESUME,
  /** Opens the Job as it is, with the list that its state folder has. */
  RESUME_STORED_LIST,
  /** Opens the Job as it is, whatever the options ask for. */
  STAY_CANCELLED,
  /** Opens the Job as it is, because it is the redo that the command asks for. */
  CONTINUE_REDO,
  /** Retries the failed items of a Job that keeps no results. */
  RETRY,
  /** Retries the failed items of an unsealed Job, and publishes the rest of its list. */
  RETRY_AND_FILL,
  /** Compares the list with the Job's results, and runs what is missing or out of date. */
  REVISE,
  /** Replaces the Job with one that runs all items. */
  START_ANEW,
  /** Refuses to replace a Job under workers that someone else has started. */
  REFUSE_WORKERS,
  /** Refuses, because only one of the Job and the command discards results. */
  REFUSE_OTHER_RESULTS,
  /** Refuses, because without results nothing says which items of another list are done. */
  REFUSE_OTHER_LIST,

  /** Asks to wait for the Job's lead, and to read the Job again. */
  TAKE_LEAD,
  /** Asks whether the Job was made for the given list. */
  COMPARE_LIST,
  /** Asks whether the state folder has the Job's whole list. */
  FIND_STORED_LIST,
  /** Asks whether {@code --when-newer} wants any result made again. */
  COMPARE_TIMES,
  /** Asks for the decision about the next round of messages. */
  DECIDE_ROUND;

  /** Decides about an existing Job. */
  static RerunDecision of(Set<RerunFact> facts) {
    return facts.contains(FILL) ? ofFill(facts) : ofRun(facts);
  }

  private static RerunDecision ofRun(Set<RerunFact> facts) {
    if (facts.contains(CANCELLED_IN_QUEUE)) {
      return STAY_CANCELLED;
    }
    if (facts.contains(WANTS_NO_RESULTS) && facts.contains(REDO_ALL)) {
      if (!facts.contains(LEADS)) {
        return TAKE_LEAD;
      }
      if (!continuesRedo(facts) || facts.contains(OTHER_SETTINGS)) {
        return START_ANEW;
      }
      // A list that can be read only once is compared when the Job is resumed.
      return facts.contains(REREADABLE) ? byList(facts, CONTINUE_REDO, START_ANEW) : CONTINUE_REDO;
    }
    if (facts.contains(MESSAGES) && !facts.contains(ROUND_REPLACES_JOB)) {
      return facts.contains(ROUND_KEEPS_JOB) ? RESUME : DECIDE_ROUND;
    }
    boolean repeats = !facts.contains(UPDATE) && !facts.contains(REFRESH);
    boolean mayRemake =
        facts.contains(COMPARES_TIMES) && (facts.contains(UPDATED) || facts.contains(COMPLETE));
    if (repeats && !mayRemake) {
      return RESUME;
    }
    if (!facts.contains(LEADS)) {
      return TAKE_LEAD;
    }
    if (repeats && !facts.contains(UPDATED) && !facts.contains(OUTDATED)) {
      return facts.contains(UP_TO_DATE) ? RESUME : COMPARE_TIMES;
    }
    // If the list was piped in and is stored, this is the printed command for resuming.
    return orStoredList(facts, facts.contains(TYPED) && !facts.contains(REFRESH), revision(facts));
  }

  private static RerunDecision ofFill(Set<RerunFact> facts) {
    boolean redoes = facts.contains(REDO_ALL);
    boolean updates = facts.contains(UPDATE);
    boolean isAtWork = facts.contains(HAS_WORKERS) && !facts.contains(ENDED);
    if (!facts.contains(LEADS)) {
      // A run or a follower holds the lead until the end, and this refusal need not wait for that.
      return redoes && isAtWork && !facts.contains(REDO) ? REFUSE_WORKERS : TAKE_LEAD;
    }
    if (facts.contains(MESSAGES)) {
      if (continuesRedo(facts)) {
        return CONTINUE_REDO;
      }
      if (!facts.contains(ROUND_REPLACES_JOB)) {
        return facts.contains(ROUND_KEEPS_JOB) ? RESUME : DECIDE_ROUND;
      }
      return redoes ? START_ANEW : revision(facts);
    }
    if (redoes && !continuesRedo(facts)) {
      return START_ANEW;
    }
    if (!updates) {
      boolean meansStored = facts.contains(TYPED) || facts.contains(LEFT_OUT);
      return redoes
          ? orStoredList(facts, meansStored, byList(facts, CONTINUE_REDO, START_ANEW))
          : RESUME;
    }
    // Replacing an unsealed Job would end its workers, and they cannot finish it without the seal.
    boolean awaitsSeal = isAtWork && !facts.contains(SEALED) && !facts.contains(UPDATED);
    return orStoredList(
        facts,
        facts.contains(TYPED),
        awaitsSeal ? byList(facts, RETRY_AND_FILL, REFUSE_WORKERS) : revision(facts));
  }

  private static RerunDecision revision(Set<RerunFact> facts) {
    if (facts.contains(KEEPS_NO_RESULTS) != facts.contains(WANTS_NO_RESULTS)) {
      return REFUSE_OTHER_RESULTS;
    }
    return facts.contains(KEEPS_NO_RESULTS) ? byList(facts, RETRY, REFUSE_OTHER_LIST) : REVISE;
  }

  private static RerunDecision byList(
      Set<RerunFact> facts, RerunDecision same, RerunDecision other) {
    if (facts.contains(SAME_LIST)) {
      return same;
    }
    return facts.contains(OTHER_LIST) ? other : COMPARE_LIST;
  }

  private static RerunDecision orStoredList(
      Set<RerunFact> facts, boolean meansStored, RerunDecision otherwise) {
    if (!meansStored || facts.contains(ENDED) || facts.contains(LIST_NOT_STORED)) {
      return otherwise;
    }
    return facts.contains(LIST_STORED) ? RESUME_STORED_LIST : FIND_STORED_LIST;
  }

  /** Returns whether the command asks for a redo of all items, and the Job is that redo. */
  static boolean continuesRedo(Set<RerunFact> facts) {
    return facts.contains(REDO_ALL) && isUnfinishedRedo(facts);
  }

  /** Returns whether the command asks for a redo that the Job is not. */
  static boolean beginsRedo(Set<RerunFact> facts) {
    return (facts.contains(REDO_ALL) || facts.contains(REDO_SOME)) && !continuesRedo(facts);
  }

  /** Returns whether a run that redoes all items would continue this Job instead. */
  public static boolean isUnfinishedRedo(JobSnapshot job) {
    return isUnfinishedRedo(RerunFact.of(job));
  }

  /**
   * A redo that has ended while the command waited for it still counts, so that replicas which
   * start together run their list once.
   */
  private static boolean isUnfinishedRedo(Set<RerunFact> facts) {
    // A fill cannot tell whether the workers of a reopened redo still do the same work.
    boolean isStale = facts.contains(FILL) && facts.contains(REOPENED);
    if (!facts.contains(REDO) || facts.contains(ABANDONED) || isStale) {
      return false;
    }
    if (facts.contains(ENDED_BY_UPDATE)) {
      return facts.contains(UPDATE);
    }
    return !facts.contains(ENDED)
        || facts.contains(WAS_RUNNING)
        || (facts.contains(FOLLOW) && facts.contains(UNDELIVERED));
  }
}
