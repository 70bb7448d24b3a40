package io.gleaner.coordinator.submitted;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.LedgerState;
import io.gleaner.ledger.SmallList;
import io.gleaner.ledger.SubmissionTraffic;
import java.util.List;
import java.util.Optional;

/** One try of a {@link Submitter}. */
final class ModelSubmitter extends ModelProcess {
  private static final LedgerSpec SPEC = SubmissionTraffic.specWithLease(ModelWorld.LEASE_MILLIS);

  private static final SmallList LIST =
      new SmallList(List.of(Bytes.utf8("item")), "", ColumnRecord.NONE);

  private boolean hasSubmitted;

  private enum Step {
    SUBMIT,
    SUBMIT_BARRIER,

    STORE,
    STORE_ENTRY,
    STORE_BARRIER,
    REPEAT_ENTRY,
    OPEN_QUEUES,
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
      step = world.scenario.has(Scenario.Feature.SMALL_LIST) ? Step.STORE : Step.SUBMIT;
      return true;
    }
    switch (own) {
      case SUBMIT -> submit();
      case SUBMIT_BARRIER -> {
        world.barrier();
        goOnIf(job().isPresent(), Step.REPEAT_ENTRY);
      }
      case STORE -> store();
      case STORE_ENTRY -> {
        repeatEntry();
        step = Step.STORE_BARRIER;
      }
      case STORE_BARRIER -> {
        barrierFor(ClientRule.LISTS_ARE_STORED_DURABLY);
        world.promise(uid);
        end();
      }
      case REPEAT_ENTRY -> {
        repeatEntry();
        step = Step.OPEN_QUEUES;
      }
      case OPEN_QUEUES -> {
        if (!lead() && job().isPresent()) {
          return false;
        }
        send(new LedgerRequest.OpenQueues(token));
        world.barrier();
        queues = job().isPresent() ? world.ledger.queues : 0;
        step = queues == 0 ? Step.CLEAN_UP : Step.DECLARE;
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
        world.promise(uid);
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
    boolean isOpen = open(request());
    if (isOpen) {
      step = world.scenario.isSmall() ? Step.STORE : Step.SUBMIT_BARRIER;
    }
  }

  private void store() {
    boolean wasSealed = world.ledger.total >= 0;
    if (open(request().storing(LIST))) {
      world.require(wasSealed || !world.ledger.deleting, Invariant.SEALED_OR_ABANDONED);
      step = Step.STORE_ENTRY;
    }
  }

  private LedgerRequest.Submit request() {
    long keep = world.scenario.has(Scenario.Feature.EXPIRY) ? 0 : LedgerSpec.UNSET;
    return new LedgerRequest.Submit(
        uid,
        SPEC,
        holder(),
        ModelWorld.LEASE_MILLIS,
        keep,
        Bytes.EMPTY,
        world.scenario.has(Scenario.Feature.CALLBACK),
        Optional.empty());
  }

  private boolean open(LedgerRequest.Submit request) {
    // The ledger remembers only the last deleted Job. The protocol's page describes this gap.
    LedgerState.Tombstone last = world.ledger.tombstone;
    boolean isForgotten = hasSubmitted && last != null && !last.uid().equals(uid);
    hasSubmitted = true;
    LedgerReply reply = isForgotten ? new LedgerReply.Taken(SPEC) : send(request);
    if (reply instanceof LedgerReply.Opened) {
      return true;
    }
    goOnIf(reply instanceof LedgerReply.Taken, Shared.REMOVE_ENTRY);
    return false;
  }

  private void repeatEntry() {
    if (world.has(ClientRule.SUBMITTERS_REPEAT_THE_ENTRY)) {
      addEntryDurably();
    }
  }

  @Override
  String ownPrint() {
    return hasSubmitted ? "s" : "";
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
    if (step instanceof Step own) {
      switch (own) {
        case SUBMIT_BARRIER -> step = Step.SUBMIT;
        case STORE_ENTRY, STORE_BARRIER -> step = Step.STORE;
        case SEAL_BARRIER -> step = Step.SEAL;
        default -> {}
      }
    }
  }
}
