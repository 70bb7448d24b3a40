package io.gleaner.coordinator.backend.slurm;

import io.gleaner.coordinator.backend.WorkerEnd;
import io.gleaner.coordinator.backend.WorkerListener;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.FailedAttempt;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/** Tells the run and the user how allocations have ended, and decides which ends are failures. */
final class EndReports {
  private final Scheduler scheduler;
  private final RunSetup setup;
  private final SubmissionPace pace;
  private final WorkerListener listener;

  /** The workers whose end was reported but not yet settled, and whether each has failed. */
  private final Map<String, Boolean> unsettled = new HashMap<>();

  // Until one allocation has got this far, a problem is more likely the setup's than one node's.
  private boolean anyStarted;
  private boolean anyConnected;

  EndReports(Scheduler scheduler, RunSetup setup, SubmissionPace pace, WorkerListener listener) {
    this.scheduler = scheduler;
    this.setup = setup;
    this.pace = pace;
    this.listener = listener;
  }

  /** Takes note of how far an allocation has got. */
  void observe(Allocation allocation) {
    anyStarted |= allocation.report.hasStarted();
    anyConnected |= allocation.registered;
  }

  /** Returns true once the script of any allocation has run. */
  boolean anyStarted() {
    return anyStarted;
  }

  /** Reports an end, and returns the error with which the run must end because of it, if any. */
  Optional<GleanerException> report(Allocation allocation, AllocationEnd end, Instant now) {
    observe(allocation);
    boolean needed = allocation.stopAt == null;
    if (end instanceof AllocationEnd.Exited exit) {
      return exited(allocation, exit.code(), needed);
    } else if (end instanceof AllocationEnd.Lost lost) {
      lost(allocation, lost, needed);
    } else if (needed) {
      return end instanceof AllocationEnd.NotStarted not
          ? notStarted(allocation, not, now)
          : notConnected(allocation, now);
    }
    return Optional.empty();
  }

  private Optional<GleanerException> exited(Allocation allocation, int code, boolean needed) {
    boolean misconfigured = code == ExitCode.USAGE.code();
    boolean stopped = code == ExitCode.STOPPED.code();
    boolean well =
        stopped || code == ExitCode.COMPLETE.code() || code == ExitCode.JOB_FAILED.code();
    if (well) {
      pace.workerEndedWell();
      anyConnected |= !allocation.report.signalled();
    }
    if (stopped && needed) {
      explainStop(allocation);
    }
    unsettled.put(allocation.worker, needed && !well && !misconfigured);
    listener.exited(allocation.worker, code);
    return misconfigured
        ? refusal("No worker can run until that is fixed. No item has failed because of it.")
        : Optional.empty();
  }

  private void explainStop(Allocation allocation) {
    if (allocation.report.signalled()) {
      tell(
          "%s was preempted or cancelled. Its items go back to the queue."
              .formatted(allocation.describe()));
    } else if (setup.folder().exitMessage(allocation.worker).contains(FailedAttempt.TIME_LIMIT)) {
      tell("%s has ended, because its time limit was near.".formatted(allocation.describe()));
      giveUpFixedNode(allocation);
    }
  }

  private void lost(Allocation allocation, AllocationEnd.Lost lost, boolean needed) {
    if (needed) {
      giveUpFixedNode(allocation);
    }
    if (!allocation.isPending()) {
      unsettled.put(allocation.worker, needed && !lost.blameless() && scheduler.isElastic());
      listener.contactLost(
          allocation.worker, "%s is %s".formatted(allocation.describe(), lost.state()));
    }
  }

  /** Inside an allocation, a node that has failed or run out of time does not come back. */
  private void giveUpFixedNode(Allocation allocation) {
    if (!scheduler.isElastic()) {
      scheduler.avoid(allocation.report.node());
    }
  }

  private Optional<GleanerException> notStarted(
      Allocation allocation, AllocationEnd.NotStarted end, Instant now) {
    String what =
        "%s is %s, and did not start its worker.".formatted(allocation.describe(), end.state());
    if (!end.blameless() && !anyStarted) {
      return refusal(what + " " + setup.adviceOnFolder());
    }
    tell(what);
    if (!end.blameless()) {
      pace.workerFailed(now);
    }
    return Optional.empty();
  }

  private Optional<GleanerException> notConnected(Allocation allocation, Instant now) {
    String what = allocation.describe() + " " + setup.connectionProblem(allocation.report);
    if (!anyConnected) {
      return refusal(what + " " + setup.adviceOnConnecting());
    }
    if (allocation.report.unreachable()) {
      scheduler.avoid(allocation.report.node());
      what += " That node is not used again.";
    }
    tell(what);
    pace.workerFailed(now);
    return Optional.empty();
  }

  /** Applies the run's verdict on a reported end. */
  void settle(String worker, WorkerEnd end, Instant now) {
    boolean failed = Objects.requireNonNullElse(unsettled.remove(worker), false);
    if (failed && !(end instanceof WorkerEnd.Excused)) {
      pace.workerFailed(now);
    }
  }

  /** Returns how many reported ends are waiting for the run's verdict. */
  int unsettled() {
    return unsettled.size();
  }

  private static Optional<GleanerException> refusal(String message) {
    return Optional.of(GleanerException.configuration(message));
  }

  private void tell(String sentence) {
    listener.line("", sentence);
  }
}
