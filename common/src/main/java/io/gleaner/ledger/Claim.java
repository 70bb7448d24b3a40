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
 * @param yielding true if another worker's expired lease is not to be taken over, because that
 *     worker may have been paused together with this one
 */
public record Claim(
    long index,
    int jitter,
    @Nullable Bytes body,
    boolean batch,
    boolean isolated,
    boolean yielding) {
  /** Creates a claim that takes over an expired lease. */
  public Claim(long index, int jitter, @Nullable Bytes body, boolean batch, boolean isolated) {
    this(index, jitter, body, batch, isolated, false);
  }

  /** Creates a claim for an item that may run beside others. */
  public Claim(long index, int jitter, @Nullable Bytes body, boolean batch) {
    this(index, jitter, body, batch, false);
  }
}
