package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading.PendingStep;
import io.gleaner.ledger.LedgerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;

/**
 * Makes dead letters of the cancelled items that are waiting in the queue. A dead letter needs its
 * item's body, which the ledger does not have. A worker supplies it when the item's turn comes, but
 * that may be hours away, so the leader reads it from the input.
 */
final class CancelledItems {
  private static final int MAX_REQUEST_ITEMS = 1_000;
  private static final long MAX_REQUEST_BYTES = 4L << 20;

  private final JobSession session;
  private final ItemSource input;
  private final List<WorkItem> batch = new ArrayList<>();
  private long batchBytes;

  /**
   * The items that were offered to the ledger already. If it kept one marked, a worker holds it.
   */
  private Set<Long> offered = Set.of();

  CancelledItems(JobSession session, ItemSource input) {
    this.session = session;
    this.input = input;
  }

  /** Handles the items that were cancelled since the last call. */
  void bury(JobSnapshot job, StopToken stop) {
    List<Long> marked = session.read(ledger -> ledger.indexesAwaiting(PendingStep.CANCEL));
    NavigableSet<Long> fresh = new TreeSet<>(marked);
    fresh.removeAll(offered);
    readFromInput(fresh.headSet(job.mark(), false), stop);
    for (long index : fresh.tailSet(job.mark(), true)) {
      session.read(ledger -> ledger.found(index, index + 1)).forEach(this::add);
    }
    send();
    offered = Set.copyOf(marked);
  }

  private void readFromInput(NavigableSet<Long> indexes, StopToken stop) {
    if (indexes.isEmpty()) {
      return;
    }
    try (ItemCursor cursor = input.items()) {
      for (long index = 0, last = indexes.last(); index <= last; index++) {
        WorkItem item = cursor.next();
        if (item != null && indexes.contains(index)) {
          add(item);
        }
        stop.goOnOrThrow(Duration.ZERO);
      }
    } catch (GleanerException e) {
      // If the file has changed or is gone, the workers still supply the bodies.
      if (e.kind() != ErrorKind.CONFIGURATION) {
        throw e;
      }
    }
  }

  private void add(WorkItem item) {
    batch.add(item);
    batchBytes += item.body().size();
    if (batch.size() >= MAX_REQUEST_ITEMS || batchBytes >= MAX_REQUEST_BYTES) {
      send();
    }
  }

  private void send() {
    List<WorkItem> items = List.copyOf(batch);
    batch.clear();
    batchBytes = 0;
    if (!items.isEmpty()) {
      session.asLeader(token -> new LedgerRequest.BuryCancelled(token, items));
    }
  }
}
