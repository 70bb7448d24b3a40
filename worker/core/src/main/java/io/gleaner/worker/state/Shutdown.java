package io.gleaner.worker.state;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import io.gleaner.worker.state.InFlightItem.Step;
import io.gleaner.worker.state.InFlightItem.Stop;
import java.util.List;
import java.util.Objects;

/**
 * Returns the items that a worker holds, and makes the worker exit. A worker exits because the Job
 * has ended, because it was asked to stop, or because of a fatal error.
 */
final class Shutdown {
  private static final String LAPSED =
      "stopped because its lease could not be renewed in time; a longer lease may help";

  /**
   * Stops handlers and returns items if the worker is shutting down, and otherwise does nothing.
   * Called in every step.
   */
  static void windDown(WorkerDraft draft) {
    if (draft.working() || !draft.registered()) {
      return;
    }
    if (draft.mayWaitForSlot()) {
      draft.effect(new WorkerEffect.WithdrawHandlers());
    }
    for (InFlightItem item : draft.items.values()) {
      switch (item.step) {
        case WAITING, PARKED -> returnIdleItem(draft, item);
        case RUNNING -> {
          if (Chunk.is(item.index())) {
            RunningChunks.split(draft, item);
          }
          boolean failed = draft.lifetime.failure() != null;
          if (failed || draft.ended() || draft.due(draft.lifetime.stopAt())) {
            Leases.stop(draft, item, Stop.LEAVING, failed || draft.due(killAt(draft, item)));
          }
        }
        case ENDED -> {
          if (draft.ended()) {
            release(draft, item, true);
          }
        }
        case CLAIMING, COMMITTING, RELEASING, SETTLED -> {}
      }
    }
  }

  /**
   * Returns the time at which a handler's grace period ends. Heartbeats continue until then; if
   * they fail, {@link Leases#enforce} kills the handler earlier.
   */
  private static long killAt(WorkerDraft draft, InFlightItem item) {
    long terminatedAt = item.stop == Stop.NO ? draft.now : item.terminatedAt;
    return Math.min(draft.lifetime.stopAt(), terminatedAt) + draft.settings.graceMillis();
  }

  private static void returnIdleItem(WorkerDraft draft, InFlightItem item) {
    Phase phase = draft.session.view() == null ? Phase.ACTIVE : draft.session.view().phase();
    // A failed Job refuses a commit, but keeps its lease, for which a retry would have to wait.
    boolean wasRefused = phase == Phase.FAILED && item.outcome != null;
    if (item.awaitsSeal() || wasRefused) {
      release(draft, item, true);
    } else if (phase == Phase.COMPLETE && draft.lifetime.failure() == null) {
      // Every item of a complete Job is finished, so acknowledge it. The barrier before the
      // acknowledgement confirms that the Job's end is durable.
      Acknowledgements.settle(draft, item);
    } else {
      draft.giveBack(item);
    }
  }

  /**
   * Prepares a finished handler's outcome for the next commit. If the Job has ended, or the handler
   * failed after it was asked to stop, the item is usually released instead, and a cancelled item
   * is committed as such. A success counts even then, because a handler reports one only for work
   * that ended before the stop reached it.
   */
  static void handlerEnded(WorkerDraft draft, InFlightItem item, AttemptOutcome outcome) {
    boolean stopped = item.stop != Stop.NO && outcome.kind() != AttemptOutcome.Kind.DONE;
    AttemptOutcome toCommit =
        stopped ? AllocationRules.outcomeOfStopped(draft, item, outcome) : null;
    if (stopped && item.stop == Stop.CANCELLED && !draft.ended()) {
      draft.items.put(item.ended(outcome.cancelled()));
    } else if (toCommit != null && !draft.ended()) {
      draft.items.put(item.ended(toCommit));
    } else if (draft.ended() || stopped) {
      release(draft, item, true);
    } else {
      draft.items.put(item.ended(ExitRules.apply(draft.exitRules(), outcome)));
    }
  }

  /**
   * Treats the failures that await their commit as those of attempts that the worker has stopped,
   * because a signal has reached its commands in another way.
   */
  static void treatFailuresAsStopped(WorkerDraft draft) {
    for (InFlightItem item : draft.items.inStep(Step.ENDED)) {
      AttemptOutcome outcome = Objects.requireNonNull(item.outcome);
      if (outcome.kind() != AttemptOutcome.Kind.DONE && item.stop == Stop.NO) {
        InFlightItem stopped =
            item.copyWith(each -> {
              each.stop = Stop.LEAVING;
              each.terminatedAt = draft.now;
            });
        handlerEnded(draft, stopped, outcome);
      }
    }
  }

  /**
   * Schedules an item's grant to be returned to the ledger. The delivery is kept until the ledger
   * has replied.
   */
  static void release(WorkerDraft draft, InFlightItem item, boolean started) {
    draft.items.put(item.moveTo(Step.RELEASING));
    List<Grant> kind =
        !started ? draft.unstarted : item.stop == Stop.LEASE ? draft.lapsed : draft.unfinished;
    kind.add(Objects.requireNonNull(item.grant));
    if (started) {
      draft.effect(
          new WorkerEffect.Discarded(
              item.work, draft.now - item.grantedAt, item.stop == Stop.LEASE));
    }
  }

  /**
   * Sends the releases that were scheduled in this step: one request for each kind. An item is not
   * to blame for a lease that ran out, so that attempt is refunded.
   */
  static void sendReleases(WorkerDraft draft) {
    String worker = draft.settings.id();
    if (!draft.unfinished.isEmpty()) {
      draft.send(
          new LedgerRequest.Release(
              worker, List.copyOf(draft.unfinished), true, AllocationRules.excuse(draft)));
    }
    if (!draft.lapsed.isEmpty()) {
      draft.send(new LedgerRequest.Release(worker, List.copyOf(draft.lapsed), true, LAPSED));
    }
    if (!draft.unstarted.isEmpty()) {
      draft.send(new LedgerRequest.Release(worker, List.copyOf(draft.unstarted), false));
    }
  }

  static void released(WorkerDraft draft, LedgerRequest.Release request) {
    for (Grant grant : request.grants()) {
      InFlightItem item = draft.items.get(grant, Step.RELEASING);
      if (item != null) {
        InFlightItem waiting = item.resetTo(Step.WAITING);
        waiting.checkAt = MemoryShares.checkAt(draft, item);
        draft.putOrDrop(waiting);
      }
    }
  }

  /**
   * Moves a worker that is shutting down towards its exit, once it holds no more items. Called at
   * the end of every step.
   */
  static void exitWhenDone(WorkerDraft draft) {
    if (draft.lifetime.exited()) {
      return;
    }
    if (draft.lifetime.failure() != null) {
      if (draft.items.count(Step.RUNNING) == 0) {
        exit(draft, draft.lifetime.failure().code(), draft.lifetime.failure().sentence());
      }
      return;
    }
    boolean awaitsReply = !draft.canSend(LedgerRequest.Exchange.class);
    if (!draft.registered()) {
      if (draft.stopping()) {
        stopped(draft, "Stopped before the Job was opened.");
      }
    } else if (draft.ended()) {
      // One barrier covers both the last items and the Job's end.
      boolean settled = draft.items.count(Step.SETTLED) == draft.items.size();
      boolean over = draft.session.view() != null && draft.session.view().isOver();
      if (settled && !awaitsReply && over && draft.barriers.forEnd() == 0) {
        draft.barriers.requireForEnd();
      } else if (!over
          && !awaitsReply
          && draft.items.isEmpty()
          && draft.stopping()
          && Objects.requireNonNull(draft.session.view()).reason().equals(JobView.CANCELLED)) {
        stopped(draft, "Stopped without waiting for the other workers of the cancelled Job.");
      }
    } else if (draft.stopping()) {
      if (draft.items.isEmpty() && !awaitsReply) {
        leave(draft);
      } else if (draft.items.count(Step.RUNNING) == 0
          && draft.due(
              draft.lifetime.stopAt() + draft.settings.graceMillis() + draft.shortLeaseMillis())) {
        // A handler that cannot be killed keeps its lease for as long as it runs.
        exit(
            draft,
            draft.lifetime.inHandover() ? ExitCode.STOPPED : ExitCode.TERMINATED,
            "Stopped without releasing items, because the ledger does not answer. Their leases will expire.");
      }
    }
  }

  static void leave(WorkerDraft draft) {
    draft.send(new LedgerRequest.Leave(draft.settings.id()));
  }

  /**
   * Handles the ledger's confirmation that the worker is deregistered. The Job view in that reply
   * determines the exit code.
   */
  static void left(WorkerDraft draft, JobView view) {
    boolean endIsDurable = draft.barriers.forEnd() != 0;
    if (view.phase() == Phase.COMPLETE && endIsDurable) {
      exit(draft, ExitCode.COMPLETE, "The Job is complete.");
    } else if (view.phase() == Phase.FAILED && endIsDurable) {
      exit(draft, ExitCode.JOB_FAILED, "The Job has failed: " + view.reason() + ".");
    } else if (draft.stopping()) {
      stopped(
          draft,
          draft.remainingItems() <= 0
              ? "Reached the --max-items limit. Any remaining items are left for other workers."
              : draft.slots() == 0
                  ? "The run was scaled down, and needs this worker no more."
                  : view.suspended()
                      ? "The Job is suspended. Unfinished items were returned to the queue."
                      : "Stopped on request. Unfinished items were returned to the queue.");
    } else {
      // The Job's end was rolled back. Keep working; the next heartbeat registers this worker
      // again.
      draft.barriers.forgetEnd();
    }
  }

  private static void stopped(WorkerDraft draft, String sentence) {
    String refusal = draft.lifetime.refusal();
    if (refusal == null) {
      exit(draft, ExitCode.STOPPED, AllocationRules.exitSentence(draft, sentence));
    } else {
      exit(draft, ExitCode.USAGE, refusal);
    }
  }

  private static void exit(WorkerDraft draft, ExitCode code, String sentence) {
    draft.lifetime.exit();
    draft.effect(new WorkerEffect.Exit(code, sentence, AllocationRules.exitCause(draft)));
  }
}
