package io.gleaner.ledger;

/**
 * What a worker holds, for reports.
 *
 * @param index the item's, or that of a {@link io.gleaner.item.Chunk}
 * @param grantedAt since when, on the ledger's clock in milliseconds
 * @param backup whether it is a second attempt, beside one that still runs
 */
public record ItemInHand(long index, String worker, int attempt, long grantedAt, boolean backup) {}
