package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.redis.JobIndex;
import io.gleaner.queue.FullQueuePolicy;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;

/** Publishes a list that is too large for the ledger to new queues, and seals its Job. */
final class QueueFill {
  /** A quorum queue also refuses items for a moment while it changes its leader. */
  private static final int MAX_REFUSALS = 6;

  private final SharedServers servers;
  private final Order order;
  private final RetryLoop retry;
  private Optional<JobSnapshot> withQueues = Optional.empty();

  QueueFill(SharedServers servers, Order order, RetryLoop retry) {
    this.servers = servers;
    this.order = order;
    this.retry = retry;
  }

  /** Returns the Job as it was when it had got its queues, if it has come so far. */
  Optional<JobSnapshot> withQueues() {
    return withQueues;
  }

  /** Returns once the Job, which must exist durably, is durably sealed. */
  LedgerReply.Opened run(JobSession session, HandedOverItems.Pass list) {
    // A Job with queues can be removed only while the broker answers.
    retry.insistOn(servers::checkBroker);
    session.lead();
    // A worker removes an entry whose Job is long in coming.
    retry.insistOn(
        () -> servers.index().addDurably(new JobIndex.Entry(order.job().value(), session.uid())));
    JobSnapshot job = openQueues(session);
    withQueues = Optional.of(job);
    long breaks = session.calls().breaks();
    Runnable record = () -> session.calls().send(new LedgerRequest.Fingerprint(list.fingerprint()));
    // The barrier after the seal covers the fingerprint too, unless Redis has restarted in between.
    list.whenEnded(record);
    publish(session, job, list);
    if (session.calls().breaks() != breaks) {
      record.run();
    }
    return JobSession.opened(job);
  }

  private static JobSnapshot openQueues(JobSession session) {
    JobSnapshot job =
        session.durably(() -> {
          session.asLeader(LedgerRequest.OpenQueues::new);
          return session.summary();
        });
    if (job.queueSuffix().isEmpty()) {
      throw GleanerException.unreachable(
          "The submission was interrupted, because this process no longer leads the Job.", null);
    }
    return job;
  }

  private void publish(JobSession session, JobSnapshot job, HandedOverItems.Pass list) {
    long queues = job.submission().orElseThrow().queues();
    try (QueueAccess queue = servers.queue(job, queues, retry.notices())) {
      retry.insist(queue.admin()::create);
      QueueAccess counted = CountingPublisher.around(queue, order.job(), retry);
      Filler filler = Filler.withoutFiles(session, counted, failWhenFull(), list, retry);
      filler.recordColumns(order.kind());
      // A write that an alarm of the broker blocks cannot be interrupted, and only the deletion of
      // this try may end that alarm.
      Future<Filler.FillResult> filling =
          Background.begin("gleaner-submit", () -> filler.fill(/* seal= */ true));
      try {
        if (!Background.result(filling).complete()) {
          throw new StoppedException();
        }
      } finally {
        filling.cancel(true);
      }
    }
  }

  /** No worker makes room in the queue of a Job that is not sealed. */
  private FullQueuePolicy failWhenFull() {
    AtomicInteger refusals = new AtomicInteger();
    return () -> {
      GleanerException.refuseIf(
          refusals.incrementAndGet() > MAX_REFUSALS,
          "The broker cannot hold the list of Job %s, probably because a policy limits the length of queues. None of its items has run. Raise that limit, or put several ids into each item."
              .formatted(order.job()));
      return FullQueuePolicy.Action.WAIT;
    };
  }
}
