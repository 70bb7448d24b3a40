package io.gleaner.worker.state;

import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.util.List;
import java.util.Set;

/**
 * Checks that a Redis restart within the lease, or a pause of all local workers, costs no work: no
 * handler is stopped, no outcome is discarded, and no item loses an attempt. The checks apply to
 * setups whose other faults cannot cost work either.
 */
final class Restarts {
  static final String KEEP_WORK = "A restart or a pause keeps work";

  private static final Set<ModelFault> HARMLESS =
      Set.of(ModelFault.RESTART, ModelFault.CUT, ModelFault.FEED);

  private Restarts() {}

  static void handlerStopped(Model model, World world, Grant grant) {
    if (applies(model)) {
      world.violated(KEEP_WORK + ": the handler of item " + grant.index() + " was stopped");
    }
  }

  static void answered(Model model, World world, LedgerRequest request, LedgerReply reply) {
    if (!applies(model) || !(reply instanceof LedgerReply.Exchanged exchanged)) {
      return;
    }
    boolean chunk = request instanceof LedgerRequest.CommitChunk;
    List<Commit> commits =
        chunk
            ? ((LedgerRequest.CommitChunk) request).done()
            : ((LedgerRequest.Exchange) request).commits();
    for (int i = 0; i < commits.size(); i++) {
      long index = commits.get(i).grant().index();
      // A commit that is repeated because its reply was lost is refused, but has been recorded.
      if (exchanged.commits().get(chunk ? 0 : i) instanceof CommitOutcome.Refused
          && !world.ledger.terminal(index)) {
        world.violated(KEEP_WORK + ": the outcome of item " + index + " was refused");
      }
    }
    if (!world.ledger.dead.isEmpty()) {
      world.violated(KEEP_WORK + ": an item that never failed became a dead letter");
    }
  }

  private static boolean applies(Model model) {
    Set<ModelFault> faults = model.setup.faults().keySet();
    return (faults.contains(ModelFault.RESTART) && HARMLESS.containsAll(faults))
        || faults.equals(Set.of(ModelFault.PAUSE));
  }
}
