package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.report.WorkerLine;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** Tells the run and the user how allocations have ended, and decides which ends are failures. */
final class EndReports {
  /** The error of an attempt that was cut short because its allocation ended. */
  static final String EXCUSE = "its Slurm allocation ended, or its node failed";

  /** A script tries the run's addresses at least once within this time. */
  private static final Duration PROBE_TIME = Duration.ofSeconds(20);

  /** Within this time, a run that was away has learnt which allocations ended meanwhile. */
  private static final Duration CATCH_UP_TIME = Duration.ofSeconds(30);

  private final Scheduler scheduler;
  private final RunSetup setup;
  private final SubmissionPace pace;
  private final PoolListener listener;

  /** The workers whose end was reported but not yet settled, and whether each has failed. */
  private final Map<String, Boolean> unsettled = new HashMap<>();

  // Until one allocation has got this far, a problem is more likely the setup's than one node's.
  private final Set<String> usedNodes = new HashSet<>();
  private boolean anyConnected;
  private final Set<String> unpreparedNodes = new TreeSet<>();

  private Instant caughtUpAt = Instant.MIN;

  EndReports(Scheduler scheduler, RunSetup setup, SubmissionPace pace, PoolListener listener) {
    this.scheduler = scheduler;
    this.setup = setup;
    this.pace = pace;
    this.listener = listener;
  }

  /** Takes note of how far an allocation has got. */
  void observe(SlurmAllocation allocation) {
    if (allocation.report.hasStarted()) {
      usedNodes.add(allocation.report.node());
    }
    anyConnected |= allocation.registered;
  }

  /** Returns true once the script of any allocation has run. */
  boolean anyStarted() {
    return !usedNodes.isEmpty();
  }

  boolean hasRunOn(String node) {
    return usedNodes.contains(node);
  }

  /** Notes that the run is back after it was paused or killed. */
  void runReturned(Instant now) {
    caughtUpAt = now.plus(CATCH_UP_TIME);
  }

  /**
   * Returns the error that ends the run if no worker has ever reached it and this one cannot
   * either. The script cannot tell a firewall from a run that is away, so it would go on trying.
   */
  Optional<GleanerException> checkConnection(SlurmAllocation allocation, Instant now) {
    Instant since = allocation.unreachableSince;
    // A network file system may show a node the new run's address only after a minute.
    Duration patience = allocation.adopted ? RunSetup.ORPHAN_TIMEOUT : PROBE_TIME;
    if (!allocation.report.unreachable()) {
      allocation.unreachableSince = null;
    } else if (since == null) {
      allocation.unreachableSince = now;
    } else if (!anyConnected && now.isAfter(since.plus(patience))) {
      return notConnected(allocation, now);
    }
    return Optional.empty();
  }

  /** Reports an end, and returns the error with which the run must end because of it, if any. */
  Optional<GleanerException> report(SlurmAllocation allocation, AllocationEnd end, Instant now) {
    observe(allocation);
    boolean needed = allocation.stopAt == null;
    if (end instanceof AllocationEnd.NotConnected && now.isBefore(caughtUpAt)) {
      tell("%s has given up waiting for the run.".formatted(allocation.describe()));
      listener.gone(allocation.worker, EXCUSE);
    } else if (end instanceof AllocationEnd.Killed killed) {
      killed(allocation, killed, needed, now);
    } else if (end instanceof AllocationEnd.Exited exit) {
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

  private void killed(
      SlurmAllocation allocation, AllocationEnd.Killed end, boolean needed, Instant now) {
    listener.gone(allocation.worker, EXCUSE);
    if (needed) {
      tell(
          "%s is %s. Its items go back to the queue."
              .formatted(allocation.describe(), end.state()));
      giveUpFixedNode(allocation);
      if (!end.blameless() && scheduler.isElastic()) {
        pace.workerFailed(now);
      }
    }
  }

  private Optional<GleanerException> exited(SlurmAllocation allocation, int code, boolean needed) {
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
    if (stopped) {
      // A worker that gave up waiting for its run could not return its items.
      listener.gone(allocation.worker, EXCUSE);
    }
    listener.exited(allocation.worker, code);
    if (isUnprepared(allocation, new AllocationEnd.Exited(code))) {
      leaveOut(allocation.report.node());
      return Optional.empty();
    }
    return misconfigured
        ? refusal("No worker can run until that is fixed. No item has failed because of it.")
        : Optional.empty();
  }

  /** Returns whether a worker has ended because it could not prepare its node. */
  boolean isUnprepared(SlurmAllocation allocation, AllocationEnd end) {
    return end.equals(new AllocationEnd.Exited(ExitCode.USAGE.code()))
        && causeOf(allocation) == ExitCause.UNPREPARED;
  }

  private ExitCause causeOf(SlurmAllocation allocation) {
    return WorkerLine.causeIn(setup.folder().exitMessage(allocation.worker));
  }

  private void leaveOut(String node) {
    scheduler.avoid(node);
    if (unpreparedNodes.add(node)) {
      tell("%s is left out of this run, because it could not be prepared.".formatted(node));
    }
  }

  /**
   * Returns the error for a run that gives up, if some nodes failed to prepare and none succeeded.
   */
  Optional<GleanerException> noNodePrepared() {
    return anyConnected || unpreparedNodes.isEmpty()
        ? Optional.empty()
        : refusal(
            "No node could be prepared (tried: %s). No item has failed because of that."
                .formatted(String.join(", ", unpreparedNodes)));
  }

  private void explainStop(SlurmAllocation allocation) {
    if (allocation.report.signalled()) {
      tell(
          "%s was preempted or cancelled. Its items go back to the queue."
              .formatted(allocation.describe()));
    } else if (causeOf(allocation) == ExitCause.TIME_LIMIT) {
      listener.remark(
          "%s has ended, because its time limit was near.".formatted(allocation.describe()));
      giveUpFixedNode(allocation);
    }
  }

  private void lost(SlurmAllocation allocation, AllocationEnd.Lost lost, boolean needed) {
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
  private void giveUpFixedNode(SlurmAllocation allocation) {
    if (!scheduler.isElastic()) {
      scheduler.avoid(allocation.report.node());
    }
  }

  private Optional<GleanerException> notStarted(
      SlurmAllocation allocation, AllocationEnd.NotStarted end, Instant now) {
    String what =
        "%s is %s, and did not start its worker.".formatted(allocation.describe(), end.state());
    // While the run was away, Slurm may have forgotten that the job was cancelled.
    boolean failed = !end.blameless() && !now.isBefore(caughtUpAt);
    if (failed && !anyStarted()) {
      return refusal(what + " " + setup.adviceOnFolder());
    }
    tell(what);
    if (failed) {
      pace.workerFailed(now);
    }
    return Optional.empty();
  }

  private Optional<GleanerException> notConnected(SlurmAllocation allocation, Instant now) {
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
