package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.ItemHistory;
import io.gleaner.ledger.Lease;
import io.gleaner.ledger.LedgerState;
import java.util.Objects;

/**
 * Makes a lease expire in the ledger while its holder still relies on it. That happens when the
 * clock of Redis jumps forward, or when a worker is wrongly declared dead.
 */
final class EarlyExpiry {
  private EarlyExpiry() {}

  static void of(World world, long index) {
    world.expiredEarly = true;
    Lease lease = Objects.requireNonNull(world.ledger.leases.get(index));
    world.ledger = world.ledger.copy();
    world.ledger.leases = world.ledger.leases.plus(index, lease.until(world.now));
  }

  /** Makes the current coordinator's lead expire early. */
  static void ofTheLead(World world) {
    LedgerState.Leader leader = world.ledger.leader;
    world.ledger = world.ledger.copy();
    world.ledger.leader = new LedgerState.Leader(leader.holder(), leader.token(), world.now);
  }

  /**
   * Exempts the protocol's one unavoidable gap from the checks. If a lease has expired early and a
   * rollback loses the grant that superseded it, neither the ledger nor the first holder can know
   * of that grant. The first commit then wins, so the model forgets the lost token as well.
   */
  static void forget(World world) {
    if (world.expiredEarly) {
      for (long index : world.newestToken.keySet()) {
        Lease lease = world.ledger.leases.get(index);
        ItemHistory history = world.ledger.histories.getOrDefault(index, ItemHistory.NONE);
        int chunk = world.ledger.spec.chunk();
        Lease whole = chunk == 0 ? null : world.ledger.leases.get(Chunk.of(index, chunk));
        long own = Math.max(history.token(), lease == null ? 0 : lease.token());
        long known = Math.max(own, whole == null ? 0 : whole.token());
        world.newestToken = world.newestToken.plus(index, known);
      }
    }
  }
}
