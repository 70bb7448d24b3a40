package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.LedgerState;
import java.util.List;
import java.util.Optional;

/**
 * A worker's {@link JobWatcher}, {@link Upkeep} and {@link EndCallback}, one task at a time. The
 * real {@link Chore} chooses the task.
 */
final class ModelCaretaker extends ModelProcess {
  private enum Step {
    REMOVE_UNCHANGED,
    ABANDON,
    EXPIRE,
    CONFIRM_SETTLED,
    SETTLE,
    CLAIM_END,
    CALL_ON_END,
    IN_ON_END,
    IN_ON_END_WITHOUT_CLAIM
  }

  private final boolean hasCallback;

  ModelCaretaker(ModelWorld world, boolean hasCallback) {
    super(world);
    this.hasCallback = hasCallback;
  }

  @Override
  String ownPrint() {
    return hasCallback ? "c" : "";
  }

  @Override
  boolean isWorker() {
    return true;
  }

  /** It chooses one of two entries, and then between the Job's chore and its end. */
  @Override
  int choices() {
    return step == Shared.IDLE ? 4 : 1;
  }

  @Override
  boolean takeOwn(int choice) {
    if (!(step instanceof Step own)) {
      // A change between the two reads would only make the stamp stale, so they are one step.
      return readEntry(choice / 2) && (choice % 2 == 0 ? beginChore() : beginEnd());
    }
    switch (own) {
      case REMOVE_UNCHANGED -> {
        if (isUnchanged()) {
          world.index.remove(uid);
        }
        end();
      }
      case ABANDON -> goOnIf(beginDeletion(BeginDeletion.Cause.ABANDONED), Shared.READ_MARK);
      case EXPIRE -> goOnIf(beginDeletion(BeginDeletion.Cause.EXPIRED), Shared.READ_MARK);
      case CONFIRM_SETTLED -> {
        barrierFor(ClientRule.SETTLE_BEHIND_A_BARRIER);
        goOnIf(chore().equals(Optional.of(Chore.SETTLE)), Step.SETTLE);
      }
      case SETTLE -> {
        if (isUnchanged()) {
          world.index.replace(uid, ModelWorld.SETTLED);
        }
        end();
      }
      case CLAIM_END -> goOnIf(claim(), Step.CALL_ON_END);
      case CALL_ON_END -> callOnEnd();
      case IN_ON_END, IN_ON_END_WITHOUT_CLAIM -> {
        send(new LedgerRequest.EndHandled(generation));
        end();
      }
    }
    return true;
  }

  private boolean readEntry(int choice) {
    List<String> due = world.index.keySet().stream().filter(world::isDue).toList();
    if (choice >= due.size()) {
      return false;
    }
    uid = due.get(choice);
    stamp = world.index.getOrDefault(uid, 0L);
    return true;
  }

  private boolean isUnchanged() {
    return world.index.getOrDefault(uid, 0L) == stamp || !world.has(ClientRule.STAMPS_ARE_COMPARED);
  }

  private Optional<Chore> chore() {
    return job().flatMap(job -> Chore.of(job, /* stalled= */ false));
  }

  private boolean beginChore() {
    Optional<Chore> chore = chore();
    if (chore.isEmpty()) {
      step = Step.REMOVE_UNCHANGED;
      return job().isEmpty();
    }
    step =
        switch (chore.get()) {
          case REMOVE_ABANDONED -> Step.ABANDON;
          case FINISH_DELETION -> Shared.READ_MARK;
          case FINISH_RETRY -> Shared.READ_RETRY;
          case RELEASE_QUEUES -> Shared.RETIRE;
          case FINISH_RELEASE -> Shared.READ_RETIRED;
          case EXPIRE -> Step.EXPIRE;
          case SETTLE -> Step.CONFIRM_SETTLED;
          case CHECK_DEADLINE, AUDIT -> throw new IllegalStateException("not modelled: " + chore);
        };
    generation = step == Step.EXPIRE ? world.ledger.generation : 0;
    stamp = step == Step.CONFIRM_SETTLED ? stamp : 0;
    return true;
  }

  /** The worker may have read the Job before its end needed a callback. */
  private boolean beginEnd() {
    Optional<JobSnapshot> job = job().filter(it -> Chore.isEndDue(it, /* hasCallback= */ true));
    generation = world.ledger.generation;
    stamp = 0;
    step = Step.CLAIM_END;
    return job.isPresent();
  }

  private boolean claim() {
    return accepts(
        new LedgerRequest.ClaimEnd(generation, holder(), ModelWorld.LEASE_MILLIS, hasCallback));
  }

  private void callOnEnd() {
    if (!claim()) {
      end();
      return;
    }
    barrierFor(ClientRule.ON_END_BEHIND_A_BARRIER);
    LedgerState durable = world.afterCrash();
    world.require(
        durable.uid.equals(uid) && durable.generation == generation && durable.phase.terminal(),
        Invariant.ON_END_FOLLOWS_THE_END);
    world.require(
        world.processes.stream()
            .noneMatch(it ->
                it.step == Step.IN_ON_END && it.uid.equals(uid) && it.generation == generation),
        Invariant.ON_END_RUNS_ALONE);
    if (hasCallback) {
      world.handled.add(uid + generation);
    }
    step = Step.IN_ON_END;
  }

  @Override
  void onTick() {
    if (step == Step.IN_ON_END) {
      step = Step.IN_ON_END_WITHOUT_CLAIM;
    }
  }
}
