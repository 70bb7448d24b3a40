package io.gleaner.worker.state;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Backup;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.Lease;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerState;
import java.util.Map;

/** Checks the rules for two concurrent attempts of one item, and tracks superseded tokens. */
final class Backups {
  /** The age from which a running item may get a backup attempt. */
  static final long LONG = Model.LEASE / 15;

  private Backups() {}

  /** Returns true if the worker holds the item's lease or the lease of its backup attempt. */
  static boolean holds(LedgerState state, long index, String worker) {
    Lease lease = state.leases.get(index);
    boolean first = lease != null && lease.worker().equals(worker);
    return first
        || (state.backups.get(index) instanceof Backup.Running running
            && running.lease().worker().equals(worker));
  }

  /** Checks that when one of two attempts fails, the other keeps its lease. */
  static void exchanged(
      World world,
      LedgerState before,
      LedgerRequest.Exchange exchange,
      LedgerReply.Exchanged exchanged) {
    for (int i = 0; i < exchange.commits().size(); i++) {
      Commit commit = exchange.commits().get(i);
      long index = commit.grant().index();
      boolean failed =
          commit.outcome().kind() == AttemptOutcome.Kind.FAILED
              && !(exchanged.commits().get(i) instanceof CommitOutcome.Refused);
      boolean two = before.backups.get(index) instanceof Backup.Running;
      if (failed && two && !world.ledger.leases.containsKey(index)) {
        world.violated(
            ProtocolInvariants.LEASE + ": a failure ended the other attempt of item " + index);
      }
    }
  }

  /** Records the newest token of each leased item, which supersedes all older tokens. */
  static void supersede(Model model, World world) {
    for (Map.Entry<Long, Lease> entry : world.ledger.leases.entrySet()) {
      for (long index : model.items(entry.getKey())) {
        if (entry.getValue().token() > world.newestToken.getOrDefault(index, 0L)) {
          world.newestToken = world.newestToken.plus(index, entry.getValue().token());
        }
      }
    }
  }
}
