package io.gleaner.ledger;

import org.jspecify.annotations.Nullable;

/**
 * The right to run one item, or one {@link io.gleaner.item.Chunk}, as its holder names it: by the
 * fencing token, which grows with every grant, whichever the item.
 */
public record Grant(long index, long token) implements Comparable<Grant> {
  // By hand: the first generated one of any record costs a worker's start 20 ms.
  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof Grant grant && compareTo(grant) == 0;
  }

  @Override
  public int hashCode() {
    return Long.hashCode(token);
  }

  @Override
  public int compareTo(Grant other) {
    int byIndex = Long.compare(index, other.index);
    return byIndex != 0 ? byIndex : Long.compare(token, other.token);
  }
}
