package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.ResultPage;
import java.util.Iterator;
import java.util.OptionalLong;

/** Shows the results that wait in the ledger, and leaves them there. Not thread-safe. */
public final class Preview {
  private final JobSession session;
  private final Results results;
  private long position;
  private long breaks;

  public Preview(JobSession session, Results results) {
    this.session = session;
    this.results = results;
  }

  /** Returns whether any waiting result has a file that lands in the collector's working folder. */
  public boolean hasSentFiles() {
    for (OptionalLong from = OptionalLong.of(0); from.isPresent(); ) {
      long first = from.getAsLong();
      ResultPage page = session.read(ledger -> ledger.results(first, Collector.PAGE_BYTES));
      if (page.stream().anyMatch(result -> result.file().isSent())) {
        return true;
      }
      from = page.rest();
    }
    return false;
  }

  /**
   * Adds the waiting results that the log lacks. It stops at the first one with a file, which only
   * a collector may move, and then returns false.
   */
  public boolean addWaiting() {
    if (breaks != session.calls().breaks()) {
      breaks = session.calls().breaks();
      position = 0;
    }
    long before = results.log().next();
    try {
      for (OptionalLong from = OptionalLong.of(position); from.isPresent(); ) {
        ResultPage page = Collector.read(session, from.getAsLong());
        for (Iterator<ItemResult> waiting = page.stream().iterator(); waiting.hasNext(); ) {
          ItemResult result = waiting.next();
          if (results.lacks(result)) {
            if (Collector.needsCollector(result) || !results.beginAdding()) {
              return false;
            }
            results.add(result);
          }
          position = result.number() + 1;
        }
        from = page.rest();
      }
      return true;
    } finally {
      if (results.log().next() > before) {
        results.log().sync();
        Collector.notePutBack(session, results);
      }
    }
  }
}
