package io.gleaner.coordinator.submitted;

import io.gleaner.ledger.redis.JobIndex;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Reads what has changed in the index of submitted Jobs. One thread at a time may use it. */
final class IndexReader {
  /** All due entries are read this often, in case the clock of Redis has gone back. */
  private static final long FULL_READ_NANOS = TimeUnit.SECONDS.toNanos(30);

  private long indexId;
  private long readToMicros;
  private long fullReadAt = System.nanoTime();

  /**
   * The entries that have become due.
   *
   * @param wasLost true if Redis has lost the index since the previous read
   * @param nowMicros the time on the clock of the stamps
   */
  record Changes(List<JobIndex.Stamped> entries, boolean wasLost, long nowMicros) {}

  Changes read(JobIndex index) {
    if (System.nanoTime() - fullReadAt >= FULL_READ_NANOS) {
      fullReadAt = System.nanoTime();
      readToMicros = 0;
    }
    JobIndex.Page page = index.dueSince(readToMicros);
    boolean wasLost = indexId != 0 && page.indexId() != indexId;
    List<JobIndex.Stamped> entries = new ArrayList<>(page.entries());
    while (page.isFull()) {
      page = index.dueSince(page.lastStamp());
      entries.addAll(page.entries());
    }
    indexId = page.indexId();
    readToMicros = wasLost ? 0 : page.nowMicros();
    return new Changes(entries, wasLost, page.nowMicros());
  }
}
