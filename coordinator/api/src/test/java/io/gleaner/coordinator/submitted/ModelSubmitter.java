package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.SubmissionTraffic;

/** One try of a {@link Submitter}. */
final class ModelSubmitter extends ModelProcess {
  private static final LedgerSpec SPEC = SubmissionTraffic.specWithLease(ModelWorld.LEASE_MILLIS);

  private enum Step {
    SUBMIT,
    SUBMIT_BARRIER,
    SUBMIT_AGAIN,
    REPEAT_ENTRY,
    DECLARE,
    PUBLISH,
    SEAL,
    SEAL_BARRIER,
    CLEAN_UP
  }

  ModelSubmitter(ModelWorld world, String uid) {
    super(world);
    this.uid = uid;
  }

  @Override
  boolean takeOwn(int choice) {
    if (!(step instanceof Step own)) {
      addEntry();
      step = Step.SUBMIT;
      return true;
    }
    switch (own) {
      case SUBMIT -> submit();
      case SUBMIT_AGAIN -> {
        // The ledger remembers only the last deleted Job. The protocol's page describes this gap.
        LedgerState.Tombstone last = world.ledger.tombstone;
        if (last != null && !last.uid().equals(uid)) {
          step = Shared.REMOVE_ENTRY;
        } else {
          submit();
        }
      }
      case SUBMIT_BARRIER -> {
        world.barrier();
        queues = world.ledger.queues;
        goOnIf(job().isPresent(), Step.REPEAT_ENTRY);
      }
      case REPEAT_ENTRY -> {
        if (world.has(ClientRule.SUBMITTERS_REPEAT_THE_ENTRY)) {
          addEntryDurably();
        }
        step = Step.DECLARE;
      }
      case DECLARE -> {
        declare();
        step = Step.PUBLISH;
      }
      case PUBLISH -> step = world.publish(queues, uid) ? Step.SEAL : Step.CLEAN_UP;
      case SEAL -> {
        return seal();
      }
      case SEAL_BARRIER -> {
        world.barrier();
        stepDown();
        end();
      }
      case CLEAN_UP -> {
        stepDown();
        queues = 0;
        if (!beginDeletion(BeginDeletion.Cause.ABANDONED)) {
          step = Shared.CHECK_DECLARED;
        }
      }
    }
    return true;
  }

  private void submit() {
    long keep = world.scenario.has(Scenario.Feature.EXPIRY) ? 0 : LedgerSpec.UNSET;
    LedgerReply reply =
        send(new LedgerRequest.Submit(uid, SPEC, holder(), ModelWorld.LEASE_MILLIS, keep));
    step = reply instanceof LedgerReply.Opened ? Step.SUBMIT_BARRIER : Shared.REMOVE_ENTRY;
  }

  private boolean seal() {
    if (!lead() && job().isPresent()) {
      return false;
    }
    send(new LedgerRequest.Filled(token, 1, "all"));
    boolean wasSealed = world.ledger.total >= 0;
    boolean isSealed = accepts(new LedgerRequest.Seal(token, 1));
    world.require(!isSealed || wasSealed || !world.ledger.deleting, Invariant.SEALED_OR_ABANDONED);
    step = isSealed ? Step.SEAL_BARRIER : Step.CLEAN_UP;
    return true;
  }

  @Override
  void onCrash() {
    if (step == Step.SUBMIT_BARRIER) {
      step = Step.SUBMIT_AGAIN;
    } else if (step == Step.SEAL_BARRIER) {
      step = Step.SEAL;
    }
  }
}
