package io.gleaner.faults.run;

import io.gleaner.faults.evidence.LedgerEnd;
import io.gleaner.faults.process.Polling;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * A background thread that repairs the failing handlers, retries the dead letters, and restarts the
 * processes that exited because the Job had failed.
 */
final class Mending implements AutoCloseable {
  private static final long LOOK_MILLIS = 200;

  private final JobProcesses stage;
  private final RunFolder folder;
  private final Supplier<LedgerEnd> ledger;
  private final boolean onTheWay;
  private boolean begun;
  private volatile boolean closed;

  /**
   * Creates an instance that is idle until {@link #start}.
   *
   * @param onTheWay true to retry at the first dead letter, false to wait until the Job has failed
   */
  Mending(JobProcesses stage, RunFolder folder, Supplier<LedgerEnd> ledger, boolean onTheWay) {
    this.stage = stage;
    this.folder = folder;
    this.ledger = ledger;
    this.onTheWay = onTheWay;
  }

  void start() {
    Thread thread = new Thread(this::watching, "mends");
    thread.setDaemon(true);
    thread.start();
  }

  private void watching() {
    while (!closed && Polling.pause(LOOK_MILLIS)) {
      try {
        look();
      } catch (UncheckedIOException down) {
        // A fault has taken Redis down. The next poll tries again.
      }
    }
  }

  private void look() {
    // Read the ledger last. If it is active after a process has exited as failed, a retry has
    // reopened the Job.
    List<Kept> failed = stage.failed();
    boolean allFailed = stage.allFailed();
    LedgerEnd now = ledger.get();
    if (now.phase().equals("ACTIVE")) {
      failed.forEach(Kept::again);
    }
    boolean early = onTheWay && !begun && !now.dead().isEmpty();
    if (early || (allFailed && now.phase().equals("FAILED"))) {
      begun = true;
      folder.mend();
      stage.retry();
    }
  }

  @Override
  public void close() {
    closed = true;
  }
}
