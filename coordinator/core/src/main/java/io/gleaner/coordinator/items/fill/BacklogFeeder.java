package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Needs;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the ledger's {@link Backlog} filled from the input. Workers then choose among far more
 * items than they have been delivered, and a backend learns what the items need before it has any
 * worker.
 */
public final class BacklogFeeder {

  private static final Duration INTERVAL = Duration.ofMillis(500);
  private static final int MAX_ITEMS = 100_000;
  private static final long MAX_BYTES = 64L << 20;
  private static final int MAX_REQUEST_ITEMS = 1_000;
  private static final long MAX_REQUEST_BYTES = 4L << 20;

  /** Limits how often the input is read again: a list of 20,000 items at most every 10 s. */
  private static final long REREAD_ITEMS_PER_SECOND = 2_000;

  private final JobSession session;
  private final ItemSource input;
  private final LongSupplier readable;
  private final Function<WorkItem, Needs> needs;
  private final BacklogSnapshots snapshots;
  private final List<Backlog.Entry> batch = new ArrayList<>();
  private long batchBytes;
  private long addedItems;
  private long addedBytes;

  /**
   * Creates a feeder for a Job whose lead this process holds. It reads only items that the filler
   * has read.
   */
  public BacklogFeeder(JobSession session, Filler filler, Function<WorkItem, Needs> needs) {
    this.session = session;
    this.input = filler.input();
    this.readable = () -> Math.max(filler.itemsRead(), session.opened().mark());
    this.needs = needs;
    this.snapshots = new BacklogSnapshots(session::backlog);
  }

  /**
   * Replaces the backlog, whose needs may be those of other options, and feeds it until it is
   * stopped.
   *
   * @param observer regularly receives a snapshot, and the first one as soon as workers may start
   */
  public void feed(StopToken stop, Consumer<Backlog> observer) {
    session.asLeader(
        token -> new LedgerRequest.AddToBacklog(token, /* replace= */ true, List.of()));
    for (boolean unchanged = true; unchanged; ) {
      try (ItemCursor cursor = unlessUnreadable(input::inStartOrder)) {
        unchanged = cursor != null && pass(cursor, stop, observer);
      }
    }
    session.tell(
        "the input has changed during the run. The Job keeps its items, but the run now learns what they need only as workers receive them.");
    do {
      observer.accept(snapshots.at(session.summary()));
    } while (stop.pause(INTERVAL));
  }

  /**
   * Follows the input, and returns true when the backlog lacks items nevertheless: they were
   * retried, or lost in a restart of Redis. Returns false if the input has changed.
   */
  private boolean pass(ItemCursor cursor, StopToken stop, Consumer<Backlog> observer) {
    long began = System.nanoTime();
    BitSet settled = session.read(LedgerReading::settled);
    long rank = 0;
    long nextFound = 0;
    JobSnapshot job = session.summary();
    Backlog backlog = snapshots.at(job);
    while (true) {
      boolean hasRoom = backlog.items() < limit();
      for (; hasRoom && !isBatchFull() && rank < readable.getAsLong(); rank++) {
        WorkItem item = unlessUnreadable(cursor::next);
        if (item == null) {
          return false;
        }
        add(item, rank, settled);
        stop.goOnOrThrow(Duration.ZERO);
      }
      nextFound = job.total() < 0 ? 0 : Math.max(nextFound, job.mark());
      if (hasRoom && batch.isEmpty() && nextFound < job.total()) {
        nextFound = addFound(nextFound, job.total(), settled);
      }
      boolean isCaughtUp = rank >= readable.getAsLong() && nextFound >= job.total();
      send();
      job = session.summary();
      backlog = snapshots.at(job);
      observer.accept(backlog);
      long known = Math.max(rank, nextFound);
      // The second summary includes the items that ended just before the snapshot.
      boolean lacksItems =
          backlog.items() < known - ended(job)
              && backlog.items() < known - ended(session.summary());
      stop.goOnOrThrow(hasRoom && !isCaughtUp ? Duration.ZERO : INTERVAL);
      if (isCaughtUp
          && lacksItems
          && Duration.ofNanos(System.nanoTime() - began).toSeconds()
              >= known / REREAD_ITEMS_PER_SECOND) {
        return true;
      }
    }
  }

  private static long ended(JobSnapshot job) {
    return job.done() + job.failed();
  }

  private static <T> @Nullable T unlessUnreadable(Supplier<@Nullable T> read) {
    try {
      return read.get();
    } catch (GleanerException changedOrRemoved) {
      return null;
    }
  }

  /** Adds some of the items that other items have found, and returns the index after them. */
  private long addFound(long from, long to, BitSet settled) {
    // If Redis lost a finder's commit, other items would get the indexes of these.
    List<WorkItem> found = session.durably(() -> session.read(ledger -> ledger.found(from, to)));
    found.forEach(item -> add(item, item.index(), settled));
    return found.isEmpty() ? to : found.getLast().index() + 1;
  }

  private void add(WorkItem item, long rank, BitSet settled) {
    if (!settled.get(Math.toIntExact(item.index()))) {
      batch.add(new Backlog.Entry(item, needs.apply(item), rank));
      batchBytes += item.body().size();
    }
  }

  private boolean isBatchFull() {
    return batch.size() >= MAX_REQUEST_ITEMS || batchBytes >= MAX_REQUEST_BYTES;
  }

  private long limit() {
    return Math.min(MAX_ITEMS, 1 + MAX_BYTES / (1 + addedBytes / Math.max(1, addedItems)));
  }

  private void send() {
    if (batch.isEmpty()) {
      return;
    }
    // An item that has run must still be in the input after a crash.
    input.sync();
    List<Backlog.Entry> entries = List.copyOf(batch);
    session.asLeader(token -> new LedgerRequest.AddToBacklog(token, /* replace= */ false, entries));
    snapshots.invalidate();
    addedItems += entries.size();
    addedBytes += batchBytes;
    batch.clear();
    batchBytes = 0;
  }
}
