package io.gleaner.worker.state;

import io.gleaner.ledger.Backup;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.ItemHistory;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.Lease;
import io.gleaner.ledger.LedgerState;
import java.util.Map;
import java.util.Set;

/** Hashes a ledger for a {@link Fingerprint}. */
// Fingerprints are never stored, so ordinals are safe.
@SuppressWarnings("EnumOrdinal")
final class LedgerPrint extends Print {
  LedgerPrint(World world, FingerprintNames names) {
    super(world, names);
  }

  /** Adds the parts of the ledger that belong to no particular worker. */
  LedgerPrint facts(LedgerState state) {
    end(state);
    add(state.present());
    add(state.runId.equals(world.runId()));
    add(state.mark);
    add(state.generation);
    add(state.suspended);
    add(state.draining);
    ModelHosts.print(state, this);
    ModelSizes.print(state, this);
    LedgerState.Tombstone tombstone = state.tombstone;
    add(tombstone == null ? 0 : 1 + tombstone.verdict().phase().ordinal());
    if (state.present() && state.spec.activeDeadlineMillis() >= 0) {
      time(state.openedAt + state.spec.activeDeadlineMillis());
    }
    time(state.settlingUntil);
    if (state.present() && state.spec.stepMicros() > 0) {
      time(wholeMillis(state.lastStart + state.spec.stepMicros()));
      time(wholeMillis(state.nextTurn));
    }
    token(state.lastToken);
    epoch(state.epoch);
    for (int index : names.items()) {
      ItemHistory history = state.histories.get((long) index);
      add(history == null);
      if (history != null) {
        add(history.attempts());
        add(history.releases());
        add(history.suspicion().ordinal());
        time(history.notBefore());
        token(history.token());
      }
      add(state.cancelling.contains((long) index));
      add(state.refunds.getOrDefault((long) index, 0));
      add(state.continued.getOrDefault((long) index, 0));
      add(state.republish.containsKey((long) index));
      add(state.loose.contains((long) index));
      Backup backup = state.backups.get((long) index);
      add(backup == null ? 0 : backup.getClass().getSimpleName().hashCode());
    }
    return this;
  }

  private static long wholeMillis(long micros) {
    return (micros + 999) / 1_000;
  }

  /**
   * Adds the outcomes and the phase. The invariants read these from the durable ledger even if no
   * rollback can happen.
   */
  LedgerPrint end(LedgerState state) {
    add(state.total);
    add(state.phase.ordinal());
    for (int index : names.items()) {
      boolean done = state.done.contains((long) index);
      add(done ? 2 : state.dead.containsKey((long) index) ? 1 : 0);
    }
    return this;
  }

  /** Adds a worker's registration, leases and grants. */
  void owned(LedgerState state, String owner) {
    RegisteredWorker worker = state.workers.get(owner);
    add(worker == null);
    add(state.sizes.containsKey(owner));
    add(state.excused.containsKey(owner));
    time(worker == null ? 0 : worker.seenAt() + Model.LEASE);
    for (int index : names.items()) {
      Lease lease = state.leases.get((long) index);
      if (lease != null && lease.worker().equals(owner)) {
        lease(index, lease);
        if (state.spec.speculate()) {
          // The age of a lease matters only until the item may get a backup attempt.
          time(lease.token() / 1_000 + Backups.LONG);
        }
      }
      if (state.backups.get((long) index) instanceof Backup.Running running
          && running.lease().worker().equals(owner)) {
        add(98);
        lease(index, running.lease());
      }
    }
    add(99);
    long sum = 0;
    for (Map.Entry<Grant, String> entry : state.grants.entrySet()) {
      if (entry.getValue().equals(owner)) {
        Grant grant = entry.getKey();
        sum += (names.item(grant.index()) + 1) * 1_000_003L + (1L << names.token(grant.token()));
      }
    }
    add(sum);
  }

  private void lease(long index, Lease lease) {
    item(index);
    token(lease.token());
    add(lease.attempt());
    add(lease.batch());
    add(lease.extended());
    add(lease.pausable());
    time(lease.expiresAt());
  }

  /** Adds the id of every worker that the ledger mentions to {@code all}. */
  static void owners(LedgerState state, Set<String> all) {
    all.addAll(state.workers.keySet());
    all.addAll(state.grants.values());
    for (Lease lease : state.leases.values()) {
      all.add(lease.worker());
    }
    for (Backup backup : state.backups.values()) {
      if (backup instanceof Backup.Running running) {
        all.add(running.lease().worker());
      }
    }
  }
}
