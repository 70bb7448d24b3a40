package io.gleaner.worker.setup;

import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.placeholder.EmptyCells;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.runtime.JobListener;

/**
 * Has a command's items checked for {@link EmptyCells}, unless their Job began without that rule.
 */
record CellCheckSetup(WorkerRun run, Handler handler) implements JobListener {
  @Override
  public void joined(String uid, LedgerSpec spec) {
    HandlerSettings settings = run.handling();
    if (settings.columns() && LedgerParameters.of(spec).input().strict()) {
      handler.checkCells(
          new EmptyCells(
              settings.words(run.command()), settings.textsWithPlaceholders(run.command())));
    }
  }
}
