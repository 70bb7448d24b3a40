package io.gleaner.worker.state;

import io.gleaner.failure.ExitCause;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Checkpoint;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.retry.FailureAction;
import io.gleaner.worker.state.AllocationState.Departure;
import io.gleaner.worker.state.InFlightItem.Step;
import io.gleaner.worker.state.InFlightItem.Stop;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Makes a worker with {@link AllocationLimits} leave before its time limit and when it is idle, and
 * keeps the end of its allocation from counting against its items. Other workers are not affected.
 */
final class AllocationRules {
  /**
   * A batch system signals all processes at once, and a command may die before the worker has
   * noticed its own signal. So a failure is committed only after this time.
   */
  private static final long FAILURE_DELAY_MILLIS = 250;

  /** How long a failure waits before it is committed if the command has died of SIGTERM. */
  private static final long SIGTERM_DELAY_MILLIS = 2_000;

  /** An item that starts within this time of its worker has had the whole allocation. */
  private static final long STARTUP_MILLIS = 10_000;

  private AllocationRules() {}

  /** Called in every step, before the worker winds down. */
  static void enforce(WorkerDraft draft) {
    AllocationState allocation = draft.lifetime.allocation();
    if (allocation == null) {
      return;
    }
    boolean preemptible = allocation.limits().preemptible();
    if (allocation.warned() || (preemptible && allocation.departure() == Departure.SIGNAL)) {
      Shutdown.treatFailuresAsStopped(draft);
    } else if (preemptible) {
      holdFailures(draft);
    }
    long idleSince =
        isIdle(draft) ? Math.min(allocation.idleSince(), draft.now) : MachineState.NEVER;
    draft.lifetime.updateAllocation(allocation.idleSince(idleSince));
    long idleMillis = allocation.limits().idleMillis();
    if (allocation.stopAt() != MachineState.NEVER
        && draft.due(
            Math.min(allocation.endsAt(), allocation.stopAt() - allocation.expectedMillis()))) {
      leave(draft, Departure.TIME_LIMIT, allocation.stopAt());
    } else if (idleMillis != AllocationLimits.NONE
        && idleSince != MachineState.NEVER
        && draft.due(idleSince + idleMillis)) {
      leave(draft, Departure.IDLE, draft.now);
    }
  }

  /**
   * A worker whose items wait for a retry delay or a rate limit is not idle, nor is one whose run
   * may be back at any moment. A handover takes long, so only a lease is a reason to wait it out.
   */
  private static boolean isIdle(WorkerDraft draft) {
    if (draft.lifetime.inHandover()) {
      return draft.items.values().stream().noneMatch(InFlightItem::held);
    }
    return !draft.admission.orphaned()
        && (draft.usesBacklog() ? Reservations.isIdle(draft) : draft.items.isEmpty());
  }

  /** Begins or ends a handover. The leases must be extended while the ledger is still there. */
  static void handover(WorkerDraft draft, boolean underWay) {
    AllocationState allocation = draft.lifetime.allocation();
    if (allocation != null) {
      draft.lifetime.updateAllocation(allocation.withHandover(underWay));
      draft.heartbeats.scheduleAtOnce();
    }
  }

  /** Takes the batch system's word for how much time is left. */
  static void timeLeft(WorkerDraft draft, long millis) {
    AllocationState allocation = draft.lifetime.allocation();
    if (allocation != null) {
      long end = draft.now + millis;
      long reserve =
          AllocationState.reserveMillis(end - allocation.startedAt(), draft.settings.graceMillis());
      moveStop(
          draft, allocation, Math.max(Math.min(draft.now, allocation.stopAt()), end - reserve));
    }
  }

  /**
   * A suspension does not count towards the time limit. The worker assumes one until the batch
   * system has answered, because it would otherwise stop its items as soon as it wakes.
   */
  static void overslept(WorkerDraft draft, long millis) {
    AllocationState allocation = draft.lifetime.allocation();
    if (allocation != null
        && allocation.limits().preemptible()
        && allocation.stopAt() != MachineState.NEVER) {
      moveStop(draft, allocation, allocation.stopAt() + millis);
    }
  }

  private static void moveStop(WorkerDraft draft, AllocationState allocation, long stopAt) {
    List<InFlightItem> running = draft.items.inStep(Step.RUNNING);
    if (running.stream().anyMatch(item -> item.stop == Stop.LEAVING)) {
      return;
    }
    AllocationState moved = allocation.stoppingAt(stopAt);
    if (allocation.departure() == Departure.TIME_LIMIT
        && draft.lifetime.stopAt() == allocation.stopAt()
        && !running.isEmpty()) {
      draft.lifetime.cancelStop();
      if (allocation.warned()) {
        // A worker warns only once, so it takes no further items.
        draft.lifetime.stopBy(stopAt);
      } else {
        moved = moved.leaving(Departure.NONE);
      }
    }
    draft.lifetime.updateAllocation(moved);
  }

  /**
   * Warns the running items once. Called in every step, after the worker has withdrawn the items
   * that have not started.
   */
  static void warn(WorkerDraft draft) {
    AllocationState allocation = draft.lifetime.allocation();
    if (allocation != null
        && allocation.limits().warnMillis() != AllocationLimits.NONE
        && !allocation.warned()
        && (allocation.departure() == Departure.SIGNAL || draft.due(allocation.endsAt()))) {
      draft.lifetime.updateAllocation(allocation.afterWarning());
      draft.effect(new WorkerEffect.WarnHandlers());
    }
  }

  private static void leave(WorkerDraft draft, Departure why, long stopBy) {
    if (!draft.stopping()) {
      draft.lifetime.updateAllocation(
          Objects.requireNonNull(draft.lifetime.allocation()).leaving(why));
    }
    draft.lifetime.stopBy(stopBy);
  }

  private static void holdFailures(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.ENDED)) {
      AttemptOutcome outcome = Objects.requireNonNull(item.outcome);
      // An ignored failure costs no attempt, and a request to wait must be committed at once.
      boolean counts =
          outcome.kind() != AttemptOutcome.Kind.DONE
              && outcome.kind() != AttemptOutcome.Kind.IGNORED;
      if (counts && item.stop == Stop.NO && item.commitAt == 0) {
        boolean terminated = outcome.exitCode() == ExitCode.TERMINATED.code();
        long delay = terminated ? SIGTERM_DELAY_MILLIS : FAILURE_DELAY_MILLIS;
        draft.items.put(item.copyWith(each -> each.commitAt = draft.now + delay));
      }
    }
  }

  /**
   * Returns true while a worker that has yet to succeed delays the commit of a failure. It must
   * claim nothing then, or a bad host would fail dozens of items before the ledger could pause it.
   */
  static boolean hidesFailure(WorkerDraft draft) {
    return draft.workload.done() == 0
        && draft.items.inStep(Step.ENDED).stream().anyMatch(item -> item.commitAt != 0);
  }

  /** Notes that the worker has been asked to stop. */
  static void stopAsked(WorkerDraft draft) {
    if (draft.lifetime.allocation() != null) {
      draft.lifetime.updateAllocation(draft.lifetime.allocation().leaving(Departure.SIGNAL));
    }
  }

  /**
   * Returns how long an item that starts now may be said to take. A new worker takes any, because
   * no other would have more time. It is new at its first request, however long it took to connect.
   */
  static long millisLeft(WorkerDraft draft) {
    AllocationState allocation = draft.lifetime.allocation();
    return allocation == null
            || allocation.stopAt() == MachineState.NEVER
            || draft.assignments.backlogDue() == 0
            || draft.now - allocation.startedAt() <= startupMillis(allocation) / 2
        ? Backlog.Room.ANY_TIME
        : Math.max(0, allocation.endsAt() - draft.now);
  }

  private static long startupMillis(AllocationState allocation) {
    long usable = allocation.endsAt() - allocation.startedAt();
    return Math.min(Math.max(STARTUP_MILLIS, usable / 100), usable / 2);
  }

  /**
   * Notes how long an item took, unless it says so itself. Failures are left out, because they are
   * often quick.
   */
  static void handlerEnded(WorkerDraft draft, InFlightItem item, AttemptOutcome outcome) {
    WorkerSize size = draft.assignments.size();
    if (size != null && size.needs().apply(item.work).millis() > 0) {
      return;
    }
    if (draft.lifetime.allocation() != null && outcome.kind() == AttemptOutcome.Kind.DONE) {
      draft.lifetime.updateAllocation(draft.lifetime.allocation().after(outcome.durationMillis()));
    }
  }

  /**
   * Returns the outcome to commit for an attempt that was stopped, or null if its item is to be
   * released. An item that has had the whole allocation fails for good, unless it can continue
   * where it was.
   */
  static @Nullable AttemptOutcome outcomeOfStopped(
      WorkerDraft draft, InFlightItem item, AttemptOutcome stopped) {
    if (item.stop != Stop.LEAVING) {
      return null;
    }
    if (stopped.checkpoint() == Checkpoint.CHANGED) {
      return stopped.as(AttemptOutcome.Kind.CHECKPOINTED);
    }
    AllocationState allocation = draft.lifetime.allocation();
    if (allocation == null || item.terminatedAt < allocation.endsAt()) {
      return null;
    }
    if (stopped.checkpoint() == Checkpoint.NONE
        && draft.spec().retry().failures().of(stopped.exitCode()) == FailureAction.IGNORE) {
      return stopped.as(AttemptOutcome.Kind.IGNORED).pausing(0);
    }
    return allocation.limits().failsOverlongItems()
        ? failIfOverlong(draft, allocation, stopped)
        : null;
  }

  private static @Nullable AttemptOutcome failIfOverlong(
      WorkerDraft draft, AllocationState allocation, AttemptOutcome stopped) {
    long lateBy = draft.now - stopped.durationMillis() - allocation.startedAt();
    return lateBy > startupMillis(allocation)
        ? null
        : stopped.failedForGood(
            "does not fit into %s (stopped after %s s%s)"
                .formatted(
                    FailedAttempt.TIME_LIMIT,
                    stopped.durationMillis() / 1000,
                    stopped.checkpoint() == Checkpoint.NONE ? "" : ", without a new checkpoint"));
  }

  /** Returns why the items that the worker releases now are not to blame, or an empty text. */
  static String excuse(WorkerDraft draft) {
    AllocationState allocation = draft.lifetime.allocation();
    return allocation != null && draft.now >= allocation.endsAt()
        ? "stopped at " + FailedAttempt.TIME_LIMIT
        : "";
  }

  static ExitCause exitCause(WorkerDraft draft) {
    AllocationState allocation = draft.lifetime.allocation();
    return allocation != null && allocation.departure() == Departure.TIME_LIMIT
        ? ExitCause.TIME_LIMIT
        : ExitCause.OTHER;
  }

  /** Returns the sentence with which the worker exits because of a limit, or else {@code other}. */
  static String exitSentence(WorkerDraft draft, String other) {
    return switch (draft.lifetime.allocation() == null
        ? Departure.NONE
        : draft.lifetime.allocation().departure()) {
      case IDLE -> "Had no item to run for the time of --idle-timeout.";
      case TIME_LIMIT ->
          "No further item fits before %s. The rest are left for other workers."
              .formatted(FailedAttempt.TIME_LIMIT);
      case NONE, SIGNAL -> other;
    };
  }
}
