package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.items.fill.LostItemsCheck;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.LedgerReply;
import java.util.BitSet;

/**
 * A worker that has ended without success.
 *
 * @param exitCode 128 + n after signal n
 * @param items the indexes of the items that it held, and that may have killed it
 */
public record WorkerDeath(String worker, int exitCode, BitSet items) {
  private static final int SIGNALS_FROM = 128;
  private static final int LAST_SIGNAL = 64;

  /** Reads the items from the ledger's answer to a Revoke; a chunk stands for all of its items. */
  public static WorkerDeath of(String worker, int exitCode, LedgerReply revoked, int chunkSize) {
    BitSet items = new BitSet();
    if (revoked instanceof LedgerReply.Revoked reply) {
      for (long index : reply.held()) {
        int first = Math.toIntExact(Chunk.is(index) ? Chunk.first(index, chunkSize) : index);
        items.set(first, first + (Chunk.is(index) ? chunkSize : 1));
      }
    }
    return new WorkerDeath(worker, exitCode, items);
  }

  /** Returns true if one of its items may have killed the worker. */
  public boolean hasSuspects() {
    return !items.isEmpty();
  }

  /**
   * Returns true if the worker held no items and exited deliberately, for a reason that it has
   * reported itself.
   */
  public boolean isOrderly() {
    return !hasSuspects()
        && (exitCode == ExitCode.STOPPED.code()
            || exitCode == ExitCode.USAGE.code()
            || exitCode == ExitCode.JOB_FAILED.code());
  }

  /** Returns the sentence that reports a death for lack of memory. */
  public String outOfMemorySentence() {
    return sentence("ran out of memory");
  }

  /** Returns the sentence that reports the death, with 1-based item numbers. */
  public String sentence() {
    int signal = exitCode - SIGNALS_FROM;
    String how =
        signal > 0 && signal <= LAST_SIGNAL
            ? "was killed by signal " + signal
            : "died with exit code " + exitCode;
    return sentence(how);
  }

  private String sentence(String how) {
    String held =
        !hasSuspects()
            ? "no item"
            : (items.cardinality() == 1 ? "item " : "items ") + LostItemsCheck.ranges(items);
    return "worker %s %s while it held %s.".formatted(worker, how, held);
  }
}
