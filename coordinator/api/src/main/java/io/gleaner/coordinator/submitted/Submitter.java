package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Submission;
import io.gleaner.ledger.redis.JobIndex;
import io.gleaner.notation.JobName;
import io.gleaner.queue.FullQueuePolicy;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Creates a submitted Job once and whole. Each try has a uid and queues of its own, and workers do
 * not see it before its seal. A try that fails is therefore deleted, and never continued.
 */
public final class Submitter {
  private static final Logger LOG = LoggerFactory.getLogger(Submitter.class);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(100);
  private static final Duration CLEAN_UP_TIMEOUT = Duration.ofSeconds(5);
  private static final int MAX_TRIES = 5;

  /** A quorum queue also refuses items for a moment while it changes its leader. */
  private static final int MAX_REFUSALS = 6;

  private final SharedServers servers;
  private final Order order;
  private final BoundedCalls.Call call;
  private final RetryLoop retry;

  /**
   * What is to be submitted.
   *
   * @param spec settings for which {@link LedgerSpec#isSubmitted} is true
   * @param keepMillis see {@link Submission#keepMillis}
   */
  public record Order(
      JobName job,
      LedgerSpec spec,
      long keepMillis,
      ColumnRecord.Kind kind,
      HandedOverItems items) {}

  /** A sealed Job, and whether this submitter has created it. */
  public record Outcome(JobSummary job, boolean created) {}

  /** Prepares the submission of one call. */
  public Submitter(SharedServers servers, Order order, BoundedCalls.Call call) {
    this.servers = servers;
    this.order = order;
    this.call = call;
    this.retry = call.retry();
  }

  /** Returns once a Job of this name is durably sealed. */
  public Outcome submit() {
    String uid = "";
    for (int tries = 0; ; ) {
      Optional<JobSummary> found = retry.insist(() -> servers.read(order.job.value()));
      if (found.isEmpty()) {
        uid = UUID.randomUUID().toString();
        tryToCreate(uid, ++tries);
      } else if (isSealed(found.get())) {
        return new Outcome(found.get(), found.get().uid().equals(uid));
      }
    }
  }

  /**
   * Returns whether the Job of this name is durably sealed. If not, it waits a moment for its
   * submitter, or removes it if that is gone.
   */
  private boolean isSealed(JobSummary job) {
    GleanerException.refuseIf(
        job.submission().isEmpty(),
        "Job %1$s exists, but was not submitted: it was run, filled or applied. Use another name, or first run: gleaner delete %1$s"
            .formatted(order.job));
    try (LedgerCalls ledger = servers.ledger(job.job(), job.uid(), retry)) {
      if (SharedServers.isVisible(job)) {
        // Workers act on an end only after a barrier, which has covered the seal too.
        return job.told()
            || ledger
                .durably(() -> ledger.read(LedgerReading::summary))
                .filter(now -> now.uid().equals(job.uid()) && SharedServers.isVisible(now))
                .isPresent();
      }
      JobRemoval removal = new JobRemoval(servers, ledger, job);
      if (job.submission().get().deleting()
          || (job.leader().isEmpty() && removal.begin(BeginDeletion.Cause.ABANDONED))) {
        removal.finish(/* waits= */ true, call::progressed);
      } else {
        call.progressed();
        retry.stopToken().goOnOrThrow(POLL_INTERVAL);
      }
      return false;
    }
  }

  /** Returns if the try has succeeded, or if another one may. */
  private void tryToCreate(String uid, int number) {
    JobIndex.Entry entry = new JobIndex.Entry(order.job.value(), uid);
    // A Job that cannot be filled would keep the other replicas waiting.
    retry.insistOn(servers::checkBroker);
    retry.insistOn(() -> servers.index().add(entry));
    JobSummary created = null;
    Optional<GleanerException> failure = Optional.empty();
    boolean isSealed = false;
    try (LedgerCalls ledger = servers.ledger(entry.job(), uid, retry);
        JobSession session =
            JobSession.submit(ledger, order.job, uid, order.spec, order.keepMillis).orElse(null)) {
      if (session == null) {
        retry.insistOn(() -> servers.index().remove(entry));
        return;
      }
      try {
        created = session.summary();
        session.lead();
        // A worker removes an entry whose Job is long in coming.
        retry.insistOn(() -> servers.index().addDurably(entry));
        fill(session, created);
        isSealed = true;
      } catch (GleanerException e) {
        if (e instanceof StoppedException
            || !(e.kind() == ErrorKind.TRANSIENT || isGoneOrSealed(uid))) {
          throw e;
        }
        failure = Optional.of(e);
      }
    } finally {
      if (created != null && !isSealed) {
        cleanUp(created);
      }
    }
    failure.ifPresentOrElse(
        error -> requireAnotherTry(error, number),
        () -> retry.insistOn(() -> servers.index().add(entry)));
  }

  private boolean isGoneOrSealed(String uid) {
    return retry
        .insist(() -> servers.read(order.job.value()))
        .filter(it -> it.uid().equals(uid) && it.total() < 0)
        .filter(it -> !it.submission().orElseThrow().deleting())
        .isEmpty();
  }

  private void requireAnotherTry(GleanerException error, int number) {
    LOG.debug("a try to submit Job {} has failed", order.job, error);
    boolean isSealed =
        retry
            .insist(() -> servers.read(order.job.value()))
            .filter(SharedServers::isVisible)
            .isPresent();
    if (isSealed || (number < MAX_TRIES && order.items.canStartOver())) {
      return;
    }
    throw GleanerException.unreachable(
        "Job %s could not be submitted, and none of its items has run. %s %s"
            .formatted(
                order.job,
                RetryLoop.sentence(error),
                order.items.canStartOver()
                    ? "This was try number %s.".formatted(number)
                    : "Its items cannot be read again: give a Supplier, so that submit() can start over."),
        error);
  }

  private void fill(JobSession session, JobSummary job) {
    long queues = job.submission().orElseThrow().queues();
    try (QueueAccess queue = servers.queue(job, queues, retry.notices())) {
      retry.insist(queue.admin()::create);
      QueueAccess counted = CountingPublisher.around(queue, order.job, retry);
      Filler filler =
          Filler.withoutFiles(session, counted, failWhenFull(), order.items.source(call), retry);
      filler.recordColumns(order.kind);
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
              .formatted(order.job));
      return FullQueuePolicy.Action.WAIT;
    };
  }

  /**
   * Deletes a try that has failed, unless it is sealed after all. If that fails too, a worker or
   * the next submitter does it.
   */
  private void cleanUp(JobSummary job) {
    boolean interrupted = Thread.interrupted();
    RetryLoop briefly = new RetryLoop(new StopSignal(CLEAN_UP_TIMEOUT), Notices.NONE);
    try (LedgerCalls ledger = servers.ledger(job.job(), job.uid(), briefly)) {
      JobRemoval removal = new JobRemoval(servers, ledger, job);
      if (removal.begin(BeginDeletion.Cause.ABANDONED)) {
        removal.finish(/* waits= */ false, () -> {});
      } else {
        // This process may have declared the queues after another had deleted them.
        removal.deleteIfGivenUp(job.submission().orElseThrow().queues());
      }
    } catch (GleanerException e) {
      LOG.debug("the failed try to submit Job {} is left to others", order.job, e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
