package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.ClaimOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.Samples;
import java.util.List;

/** A worker's turn at a Job. It claims, runs and commits the item in one step. */
final class ModelRunner extends ModelProcess {
  private static final String NAME = "worker";

  private enum Step {
    RUN,
    ACKNOWLEDGE
  }

  ModelRunner(ModelWorld world) {
    super(world);
  }

  /** Returns whether it has a delivery that the broker would take back. */
  boolean holdsItemOf(long id) {
    return step == Step.ACKNOWLEDGE && world.queue(queues) == world.queue(id);
  }

  @Override
  boolean isWorker() {
    return true;
  }

  /** The item may fail, which matters only to a retry. */
  @Override
  int choices() {
    return step == Step.RUN && world.scenario.has(Scenario.Feature.RETRY) ? 2 : 1;
  }

  @Override
  boolean takeOwn(int choice) {
    if (step == Shared.IDLE) {
      return register();
    } else if (step == Step.RUN) {
      run(/* fails= */ choice == 1);
    } else {
      world.barrier();
      leave();
    }
    return true;
  }

  private boolean register() {
    uid = world.ledger.uid;
    queues = world.ledger.queues;
    step = Step.RUN;
    boolean isRegistered =
        world.isDue(uid)
            && !world.ledger.phase.terminal()
            && send(new LedgerRequest.Register(Samples.worker(NAME)))
                instanceof LedgerReply.Registered;
    barrierFor(ClientRule.CONSUME_BEHIND_A_BARRIER);
    return isRegistered;
  }

  private void run(boolean fails) {
    String messages = world.queues.getOrDefault(world.queue(queues), "");
    boolean isListed = job().isPresent() && !world.ledger.schedule.isEmpty();
    if ((isListed || messages.contains(uid))
        && send(new LedgerRequest.Exchange(NAME, List.of(), List.of(Samples.claim(0))))
            instanceof LedgerReply.Exchanged exchanged
        && exchanged.claims().get(0) instanceof ClaimOutcome.Granted granted) {
      LedgerState durable = world.afterCrash();
      world.require(durable.uid.equals(uid) && durable.total >= 0, Invariant.ONLY_SEALED_LISTS_RUN);
      Grant grant = new Grant(0, granted.token());
      Commit commit = fails ? Samples.failed(grant, 1) : Samples.commit(grant);
      send(new LedgerRequest.Exchange(NAME, List.of(commit), List.of()));
      world.queues.replace(world.queue(queues), messages.replace(uid, ""));
      step = Step.ACKNOWLEDGE;
    }
    // The time before the acknowledgement matters only if Redis can still crash.
    if (step == Step.RUN || world.durable == null) {
      leave();
    }
  }

  private void leave() {
    send(new LedgerRequest.Leave(NAME));
    end();
  }

  @Override
  void onCrash() {
    die();
  }

  @Override
  void die() {
    if (step == Step.ACKNOWLEDGE) {
      world.publish(queues, uid);
    }
    super.die();
  }
}
