package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.ItemPublisher;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.stream.LongStream;

/**
 * Puts failed items (dead letters) back into the queue. The ledger lists them as pending until they
 * have been published, so if the process is killed, the next coordinator finishes the work.
 */
public record Republisher(JobSession session, QueueAccess queue, RetryLoop retry) {

  /**
   * Puts the failed items with these indexes back, or all of them if the list is empty, together
   * with any that an interrupted retry left pending. Reopens the Job if it has ended. Returns a
   * sentence for the user, or throws a configuration error if the Job cannot be reopened yet.
   */
  public String retry(List<Long> indexes) {
    long before = session.summary().generation();
    List<Long> named = session.toRetry(indexes);
    LedgerReply reply = session.asLeaderDurably(token -> new LedgerRequest.Retry(token, named));
    if (reply instanceof LedgerReply.Busy busy) {
      throw GleanerException.configuration(whyBusy(session, busy.workers()));
    }
    if (!(reply instanceof LedgerReply.Retrying)) {
      throw JobSession.unexpected(reply);
    }
    // The reply cannot be used for this: if the request was sent twice, the first one reopened the
    // Job.
    boolean reopened = session.summary().generation() > before;
    return outcome(session, resume(), reopened);
  }

  /** Returns the sentence that says how many items a retry has put back. */
  public static String outcome(JobSession session, long items, boolean reopened) {
    String open = reopened ? "; job " + session.job() + " is open again" : "";
    return "%s item%s put back%s.".formatted(items, items == 1 ? "" : "s", open);
  }

  /**
   * Publishes all items that the ledger lists as pending a retry, and returns how many there were.
   */
  public long resume() {
    return LongStream.generate(this::publishSome).takeWhile(items -> items > 0).sum();
  }

  /**
   * Publishes one batch of pending items and returns its size. All of them together might not fit
   * in the heap.
   */
  private long publishSome() {
    List<WorkItem> items = session.read(LedgerReading::toRepublish);
    if (items.isEmpty()) {
      return 0;
    }
    retry.insist(queue.admin()::create);
    retry.insistOn(() -> {
      try (ItemPublisher publisher =
          queue.publishers().open(session.uid(), /* awaitsRoom= */ false)) {
        items.forEach(publisher::publish);
        publisher.flush();
      }
    });
    List<Long> indexes = items.stream().map(WorkItem::index).toList();
    session.asLeader(token -> new LedgerRequest.Republished(token, indexes));
    return items.size();
  }

  /**
   * Publishes the unfinished items that other items added to the Job, and returns how many there
   * were. They are not in the input, so they are read from the ledger.
   */
  long publishFound(BitSet settled) {
    JobSnapshot job = session.summary();
    long count = 0;
    if (job.total() <= job.mark()) {
      return count;
    }
    try (ItemPublisher publisher = queue.waitingPublisher(session, retry.stopToken())) {
      for (long from = job.mark(); from < job.total(); ) {
        long first = from;
        List<WorkItem> some = session.read(it -> it.found(first, job.total()));
        from = some.isEmpty() ? job.total() : some.getLast().index() + 1;
        for (WorkItem item : some) {
          if (!settled.get(Math.toIntExact(item.index()))) {
            publisher.publish(item);
            count++;
          }
        }
        session.calls().retry().stopToken().goOnOrThrow(Duration.ZERO);
      }
      publisher.flush();
    }
    return count;
  }

  /** Says why an ended Job with this many live workers cannot be reopened yet. */
  public static String whyBusy(JobSession session, int workers) {
    JobSnapshot job = session.summary();
    if (workers == 0) {
      return "Job %s has ended, but its Redis has only just started, and waits for workers to reconnect. Try again in %s s."
          .formatted(session.job(), job.spec().shortLeaseMillis() / 1000);
    }
    if (job.hasLostHolder()) {
      return "Job %1$s has ended, but a host that does not answer may still be running its items. Run gleaner status %1$s to see which host, until when, and how to end the wait."
          .formatted(session.job());
    }
    return "Job %s has ended, but %s still registered or finishing: wait until all workers have exited, then retry."
        .formatted(session.job(), workers == 1 ? "1 worker is" : workers + " workers are");
  }
}
