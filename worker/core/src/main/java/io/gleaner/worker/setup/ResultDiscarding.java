package io.gleaner.worker.setup;

import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.runtime.JobListener;

/** Keeps a worker from sending outputs to a Job that has no collector for them. */
record ResultDiscarding(HandlerSettings handling, Outputs outputs) implements JobListener {
  @Override
  public void joined(String uid, LedgerSpec spec) {
    if (spec.discardsResults()) {
      GleanerException.refuseIf(
          handling.output() != null,
          "The Job has --discard-results, so no --output file could be kept. Let the command write its file itself.");
      outputs.discardAll();
    }
  }
}
