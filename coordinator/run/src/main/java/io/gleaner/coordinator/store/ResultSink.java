package io.gleaner.coordinator.store;

import io.gleaner.ledger.ItemResult;

/**
 * A file that results are written to, in the order of their numbers. A result that the file already
 * has may be offered again, and is not written twice. A failed write throws, and may be repeated.
 */
public interface ResultSink extends AutoCloseable {
  /** Adds a result. It need not have been written when this returns. */
  void accept(ItemResult outcome);

  /** Makes all accepted results durable. */
  void sync();

  /** Closes the file without syncing it. */
  @Override
  void close();
}
