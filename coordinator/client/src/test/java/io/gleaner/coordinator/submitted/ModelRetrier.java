package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import java.util.List;

/**
 * A {@link SubmittedRetry}. It gives up where the real one would begin again with a new lead, which
 * keeps the number of queues finite.
 */
final class ModelRetrier extends ModelProcess {
  private enum Step {
    WRITE_ENTRY,
    OPEN_QUEUES,
    DECLARE,
    RETRY
  }

  ModelRetrier(ModelWorld world) {
    super(world);
  }

  @Override
  boolean takeOwn(int choice) {
    if (!(step instanceof Step own)) {
      step = Step.WRITE_ENTRY;
      return find() && world.ledger.phase == Phase.FAILED && lead();
    }
    switch (own) {
      case WRITE_ENTRY -> {
        if (world.has(ClientRule.RETRIES_WRITE_THE_ENTRY)) {
          addEntryDurably();
        }
        step = Step.OPEN_QUEUES;
      }
      case OPEN_QUEUES -> {
        send(new LedgerRequest.OpenQueues(token));
        world.barrier();
        queues = world.ledger.queues;
        goOnIf(job().isPresent(), Step.DECLARE);
      }
      case DECLARE -> {
        declare();
        queues = 0;
        step = Step.RETRY;
      }
      case RETRY -> {
        LedgerReply reply = send(new LedgerRequest.Retry(token, List.of()));
        step = reply instanceof LedgerReply.Retrying ? Shared.READ_RETRY : Shared.CHECK_DECLARED;
      }
    }
    return true;
  }
}
