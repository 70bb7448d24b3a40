package io.gleaner.faults.evidence;

import java.util.Set;

/**
 * The ledger's state at the end of a run, read without Gleaner's code.
 *
 * @param phase the Job's phase, or an empty string if the ledger has no such Job
 * @param uid the Job's uid
 * @param total the number of items with which the Job was sealed, or -1
 * @param counted the ledger's counter of items that are done
 * @param done the items whose bit is set in the ledger's bitmap
 * @param dead the dead letters
 * @param leases the number of remaining leases
 */
public record LedgerEnd(
    String phase,
    String uid,
    long total,
    long counted,
    Set<Integer> done,
    Set<Integer> dead,
    long leases) {
  public LedgerEnd {
    done = Set.copyOf(done);
    dead = Set.copyOf(dead);
  }

  public boolean complete() {
    return phase.equals("COMPLETE");
  }
}
