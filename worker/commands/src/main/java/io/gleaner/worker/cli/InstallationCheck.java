package io.gleaner.worker.cli;

import io.gleaner.ledger.Installation;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.worker.runtime.JobListener;

/**
 * Keeps the worker of an overlay out of an unfinished Job that another installation has started.
 */
record InstallationCheck(Installation here, LedgerReading ledger) implements JobListener {
  @Override
  public void joined(String uid, LedgerSpec spec) {
    if (here.isOther(spec)) {
      ledger.summary().ifPresent(here::requireOwnOrEnded);
    }
  }
}
