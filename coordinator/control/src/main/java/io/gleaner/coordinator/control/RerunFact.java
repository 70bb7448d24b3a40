package io.gleaner.coordinator.control;

import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.revision.Redo;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Phase;
import io.gleaner.notation.JobName;
import java.util.EnumSet;
import java.util.Set;

/** What {@link RerunDecision} can know about a command and about the Job that has its name. */
enum RerunFact {
  // The command.
  /** The command is a fill, and not a run. */
  FILL,
  UPDATE,
  REFRESH,
  REDO_ALL,
  /** The command names single items to redo, or those whose results are missing. */
  REDO_SOME,
  FOLLOW,
  /** The command has {@code --discard-results}. */
  WANTS_NO_RESULTS,
  /** {@code --when-newer} alone may run finished items of this command again. */
  COMPARES_TIMES,

  // The command's input.
  MESSAGES,
  TYPED,
  LEFT_OUT,
  REREADABLE,

  // The Job.
  SEALED,
  ENDED,
  COMPLETE,
  HAS_WORKERS,
  KEEPS_NO_RESULTS,
  /** An update or a refresh has made the Job. */
  UPDATED,
  /** {@code --redo-all} has made the Job. */
  REDO,
  /** A retry has reopened the Job after its end. */
  REOPENED,
  /** The Job was cancelled, or was ended by a redo that was killed before it could replace it. */
  ABANDONED,
  /** An update has ended the Job, and was killed before it could replace it. */
  ENDED_BY_UPDATE,
  /** The Job was cancelled while Slurm was about to start this batch job again. */
  CANCELLED_IN_QUEUE,
  /** The Job had not ended when the command began to wait for its lead. */
  WAS_RUNNING,

  // The answer to RerunDecision.TAKE_LEAD, and what is read under the lead.
  LEADS,
  OTHER_SETTINGS,
  /** A {@code fill --follow} has yet to deliver the end of the redo. */
  UNDELIVERED,

  // The answers to the other questions, in pairs.
  SAME_LIST,
  OTHER_LIST,
  LIST_STORED,
  LIST_NOT_STORED,
  OUTDATED,
  UP_TO_DATE,
  ROUND_KEEPS_JOB,
  ROUND_REPLACES_JOB;

  /** Returns the facts that a Job's summary shows. */
  static Set<RerunFact> of(JobSnapshot job) {
    InputRule rule = JobParameters.inputRule(job.spec().parameters());
    String reason = job.view().reason();
    Set<RerunFact> facts = EnumSet.noneOf(RerunFact.class);
    SEALED.addTo(facts, job.total() >= 0);
    ENDED.addTo(facts, job.ended());
    COMPLETE.addTo(facts, job.view().phase() == Phase.COMPLETE);
    HAS_WORKERS.addTo(facts, job.hasLiveWorkers());
    KEEPS_NO_RESULTS.addTo(facts, job.spec().discardsResults());
    UPDATED.addTo(facts, rule.updated());
    REDO.addTo(facts, rule.redo());
    REOPENED.addTo(facts, job.generation() > 1);
    ABANDONED.addTo(facts, reason.equals(JobView.CANCELLED) || reason.equals(ReplacedJob.REDONE));
    ENDED_BY_UPDATE.addTo(facts, reason.equals(ReplacedJob.LIST_UPDATED));
    return facts;
  }

  /** Returns the facts that a command's options and input show. */
  static Set<RerunFact> of(RerunOptions options, ListInput input, JobName job) {
    Set<RerunFact> facts = EnumSet.noneOf(RerunFact.class);
    UPDATE.addTo(facts, options.mode() == RerunOptions.Mode.UPDATE);
    REFRESH.addTo(facts, options.mode() == RerunOptions.Mode.REFRESH);
    REDO_ALL.addTo(facts, options.redo().all());
    REDO_SOME.addTo(facts, !options.redo().all() && !options.redo().equals(Redo.NOTHING));
    WANTS_NO_RESULTS.addTo(facts, options.asked().discardsResults());
    COMPARES_TIMES.addTo(
        facts, options.work().comparesTimes() && !job.isGenerated() && input.mayBeRenumbered());
    MESSAGES.addTo(facts, input.messages().isPresent());
    TYPED.addTo(facts, input.isTyped());
    LEFT_OUT.addTo(facts, input.isLeftOut());
    REREADABLE.addTo(facts, input.canReadAgain());
    return facts;
  }

  void addTo(Set<RerunFact> facts, boolean holds) {
    if (holds) {
      facts.add(this);
    }
  }
}
