package io.gleaner.ledger;

import io.gleaner.item.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * A worker's request for the right to run one item.
 *
 * @param jitter a random number from 0 to {@link io.gleaner.retry.RetryPolicy#JITTER_SCALE}. It
 *     varies the retry delay if the claim finds that the item's previous lease has expired.
 * @param body the item's body; null unless the ledger asked for it with {@link
 *     ClaimOutcome.BodyWanted}
 * @param batch true if the item may wait at the worker behind other items, false if it starts as
 *     soon as it is granted
 * @param isolated true if the worker promises to run no other item at the same time, as {@link
 *     ClaimOutcome.Isolate} demands
 * @param pausable true if the handler is paused, not stopped, when its lease expires. The first
 *     claim that finds the lease expired then prolongs it by a heartbeat interval, because the
 *     claimant may have been paused together with the holder.
 * @param earlyBelow 0, or a request to skip the item's retry delay. A submitted Job allows that
 *     while its first attempts that have failed exceed its later successes by less than this.
 */
public record Claim(
    long index,
    int jitter,
    @Nullable Bytes body,
    boolean batch,
    boolean isolated,
    boolean pausable,
    int earlyBelow) {
  /** Creates a claim that respects the item's retry delay. */
  public Claim(
      long index,
      int jitter,
      @Nullable Bytes body,
      boolean batch,
      boolean isolated,
      boolean pausable) {
    this(index, jitter, body, batch, isolated, pausable, 0);
  }

  /** Creates a claim whose handler is stopped when its lease expires. */
  public Claim(long index, int jitter, @Nullable Bytes body, boolean batch, boolean isolated) {
    this(index, jitter, body, batch, isolated, false);
  }

  /** Creates a claim for an item that may run beside others. */
  public Claim(long index, int jitter, @Nullable Bytes body, boolean batch) {
    this(index, jitter, body, batch, false);
  }
}
