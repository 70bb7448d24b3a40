package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerRequest;

/** A user who cancels the Job, which then ends with an unfinished item. */
final class ModelCanceller extends ModelProcess {
  ModelCanceller(ModelWorld world) {
    super(world);
  }

  @Override
  boolean takeOwn(int choice) {
    boolean cancelled = find() && accepts(new LedgerRequest.Fail(0, JobView.CANCELLED));
    end();
    return cancelled;
  }
}
