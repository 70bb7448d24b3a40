package io.gleaner.coordinator.spi;

import io.gleaner.ledger.ItemResult;
import java.util.List;

/** Reads a Job's results in batches. One thread at a time may use it. */
public interface ResultBatches {
  /** Waits for more results. An empty list means that the Job is over, and all have been read. */
  List<Entry> next() throws InterruptedException;

  /** A result, with the end of its item's standard error if that has failed. */
  record Entry(ItemResult result, String errorOutput) {}
}
