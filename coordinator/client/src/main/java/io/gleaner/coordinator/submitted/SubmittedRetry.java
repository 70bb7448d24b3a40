package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.items.fill.Republisher;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.redis.JobIndex;
import io.gleaner.queue.ItemPublisher;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Puts the failed items of a submitted Job back, into new queues if it has given up its old ones.
 * The Job's queues cannot change under one leader token, so every step that uses them is repeated
 * if the lead was lost meanwhile.
 */
public final class SubmittedRetry {
  private static final Logger LOG = LoggerFactory.getLogger(SubmittedRetry.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

  private final SharedServers servers;
  private final JobSession session;
  private final RetryLoop retry;
  private final Runnable progressed;

  /** The ids of the queues that this process has declared, each with the Job as it was then. */
  private final Map<Long, JobSnapshot> declared = new HashMap<>();

  /**
   * Prepares a retry. The session keeps the Job's lead afterwards, until it is closed.
   *
   * @param progressed is run whenever the retry has got on, or rightly waits
   */
  public SubmittedRetry(SharedServers servers, JobSession session, Runnable progressed) {
    this.servers = servers;
    this.session = session;
    this.retry = session.calls().retry();
    this.progressed = progressed;
  }

  /**
   * Puts the failed items with these indexes back, or all if there are none, and reopens the Job if
   * it has ended. Returns a sentence for the user.
   */
  public String retry(List<Long> indexes) {
    return leavingNoQueues(() -> putBack(indexes));
  }

  private String putBack(List<Long> indexes) {
    JobSnapshot before = session.summary();
    GleanerException.refuseIf(
        !SharedServers.isVisible(before),
        "Job %s is still being submitted, or is being deleted, so it has nothing to retry."
            .formatted(session.job()));
    if (before.view().phase() == Phase.COMPLETE && before.failed() == 0) {
      return "job %s is complete, and no item has failed.".formatted(session.job());
    }
    session.lead();
    // The workers of an ended Job leave within a lease, and its settling takes no longer.
    StopSignal patience = new StopSignal(Duration.ofMillis(2 * before.spec().shortLeaseMillis()));
    LedgerReply reply = session.asLeaderDurably(token -> prepare(token, indexes));
    while (!(reply instanceof LedgerReply.Retrying retrying)) {
      if (reply instanceof LedgerReply.Busy busy && patience.requested()) {
        throw GleanerException.configuration(Republisher.whyBusy(session, busy.workers()));
      }
      GleanerException.refuseIf(
          submission().deleting(), "Job %s is being deleted.".formatted(session.job()));
      progressed.run();
      retry.stopToken().goOnOrThrow(POLL_INTERVAL);
      reply = session.asLeaderDurably(token -> prepare(token, indexes));
    }
    boolean reopened = session.summary().generation() > before.generation();
    // The items of a Job whose list is in the ledger are back without being published.
    return Republisher.outcome(
        session, Math.max(retrying.indexes().size(), publishAll()), reopened);
  }

  private LedgerRequest prepare(long token, List<Long> indexes) {
    retry.insistOn(() -> servers.index().addDurably(entry()));
    session.durably(() -> session.calls().send(new LedgerRequest.OpenQueues(token)));
    withQueues(queue -> {});
    return new LedgerRequest.Retry(token, indexes);
  }

  /** Publishes the items that a retry has put back, and returns how many there were. */
  public long resume() {
    return leavingNoQueues(this::publishAll);
  }

  private long publishAll() {
    long pending = submission().toRepublish();
    if (pending > 0) {
      session.lead();
    }
    while (submission().toRepublish() > 0 && !submission().deleting()) {
      session.asLeader(this::publishSome);
      progressed.run();
    }
    // The earlier addition has woken the workers before there was anything to do.
    retry.insistOn(() -> servers.index().add(entry()));
    return pending;
  }

  /**
   * This process may declare queues after another has deleted them. That is most likely if the work
   * fails because the Job is being deleted.
   */
  private <T> T leavingNoQueues(Supplier<T> work) {
    try {
      return work.get();
    } finally {
      try {
        declared.forEach(
            (queues, job) -> new JobRemoval(servers, session.calls(), job).deleteIfGivenUp(queues));
      } catch (GleanerException e) {
        LOG.debug("the retry of Job {} may have left unused queues", session.job(), e);
      }
    }
  }

  private LedgerRequest publishSome(long token) {
    // A worker would acknowledge an item that a crash of Redis has made a dead letter again.
    List<WorkItem> items = session.durably(() -> session.read(LedgerReading::toRepublish));
    withQueues(queue -> {
      try (ItemPublisher publisher =
          queue.publishers().open(session.uid(), /* awaitsRoom= */ false)) {
        items.forEach(publisher::publish);
        publisher.flush();
      }
    });
    return new LedgerRequest.Republished(token, items.stream().map(WorkItem::index).toList());
  }

  /** Declares the Job's present queues, if it has any, and uses them. */
  private void withQueues(Consumer<QueueAccess> use) {
    JobSnapshot job = session.summary();
    Submission submission = job.submission().orElseThrow();
    if (submission.hasQueues()) {
      declared.put(submission.queues(), job);
      retry.insistOn(() -> {
        try (QueueAccess queue = servers.queue(job, submission.queues(), retry.notices())) {
          queue.admin().create();
          use.accept(queue);
        }
      });
    }
  }

  private Submission submission() {
    return session.summary().submission().orElseThrow();
  }

  private JobIndex.Entry entry() {
    return new JobIndex.Entry(session.job().value(), session.uid());
  }
}
