package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerRequest.BeginDeletion;
import io.gleaner.ledger.SubmittedInput;
import io.gleaner.ledger.redis.JobIndex;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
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

  private final SharedServers servers;
  private final Order order;
  private final BoundedCalls.Call call;
  private final RetryLoop retry;

  /** A sealed Job, and whether this submitter has created it. */
  public record Outcome(KnownJob job, boolean created) {}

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
      Optional<JobSnapshot> found = retry.insist(() -> servers.read(order.job().value()));
      Optional<KnownJob> sealed;
      if (found.isEmpty()) {
        uid = UUID.randomUUID().toString();
        sealed = tryToCreate(uid, ++tries);
      } else {
        sealed = Optional.of(found.get()).filter(this::isSealed).flatMap(this::adopt);
      }
      if (sealed.isPresent()) {
        return new Outcome(sealed.get(), sealed.get().uid().equals(uid));
      }
    }
  }

  /**
   * Returns whether the Job of this name is durably sealed. If not, it waits a moment for its
   * submitter, or removes it if that is gone.
   */
  private boolean isSealed(JobSnapshot job) {
    GleanerException.refuseIf(
        job.submission().isEmpty(),
        "Job %1$s exists, but was not submitted: it was run, filled or applied. Use another name, or first run: gleaner delete %1$s"
            .formatted(order.job()));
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

  /**
   * Returns an existing Job unless it has gone meanwhile, and throws if it is not the ordered one.
   */
  private Optional<KnownJob> adopt(JobSnapshot job) {
    try (LedgerCalls ledger = servers.ledger(job.job(), job.uid(), retry)) {
      Optional<SubmittedInput> input =
          ledger.read(LedgerReading::submittedInput).filter(it -> it.uid().equals(job.uid()));
      if (input.isEmpty()) {
        return Optional.empty();
      }
      if (job.hasList() && !job.told()) {
        // Its submitter may have died before the entry was durable.
        retry.insistOn(() -> servers.index().addDurably(new JobIndex.Entry(job.job(), job.uid())));
      }
      order.requireSameAs(job, input.get());
      if (order.needsCallback() && !job.told()) {
        ledger.send(new LedgerRequest.OfferCallback(0));
      }
      return Optional.of(new KnownJob(job, input.get().parameters()));
    }
  }

  /** Returns the Job if this try has sealed it, and nothing if another one may. */
  private Optional<KnownJob> tryToCreate(String uid, int number) {
    JobIndex.Entry entry = new JobIndex.Entry(order.job().value(), uid);
    LedgerRequest.Submit request =
        JobSession.submission(
            uid, order.spec(), order.keepMillis(), order.parameters(), order.needsCallback());
    retry.insistOn(() -> servers.index().reserve(entry));
    Optional<List<Bytes>> small = order.items().collection().filter(HandedOverItems::isSmall);
    try (LedgerCalls ledger = servers.ledger(entry.job(), uid, retry)) {
      Optional<LedgerReply.Opened> sealed =
          small.isPresent()
              ? store(ledger, request, small.get())
              : takeNameAndRead(ledger, request, number);
      return sealed.map(it -> new KnownJob(order.job(), order.spec(), it, order.parameters()));
    }
  }

  /** Stores and seals a small list in one step, and creates its Job unless it exists. */
  private Optional<LedgerReply.Opened> store(
      LedgerCalls ledger, LedgerRequest.Submit request, List<Bytes> items) {
    LedgerRequest.Submit whole = request.storing(order.smallList(items));
    return ledger.durably(() -> {
      Optional<LedgerReply.Opened> sealed = open(ledger, whole);
      // A worker removes an entry whose Job is long in coming.
      sealed.ifPresent(it -> retry.insistOn(() -> addBeforeBarrier(entryOf(request))));
      return sealed;
    });
  }

  private void addBeforeBarrier(JobIndex.Entry entry) {
    if (servers.ledgers().haveOneServer()) {
      servers.index().add(entry);
    } else {
      servers.index().addDurably(entry);
    }
  }

  private Optional<LedgerReply.Opened> open(LedgerCalls ledger, LedgerRequest.Submit request) {
    LedgerReply reply = ledger.send(request);
    if (reply instanceof LedgerReply.Taken) {
      retry.insistOn(() -> servers.index().remove(entryOf(request)));
    }
    return reply instanceof LedgerReply.Opened opened ? Optional.of(opened) : Optional.empty();
  }

  private JobIndex.Entry entryOf(LedgerRequest.Submit request) {
    return new JobIndex.Entry(order.job().value(), request.uid());
  }

  /** Creates the Job before it reads the list, so that no other replica runs the same query. */
  private Optional<LedgerReply.Opened> takeNameAndRead(
      LedgerCalls ledger, LedgerRequest.Submit request, int number) {
    LedgerReply.Opened created = open(ledger, request).orElse(null);
    if (created == null) {
      return Optional.empty();
    }
    Optional<LedgerReply.Opened> sealed = Optional.empty();
    GleanerException failure =
        GleanerException.unreachable("Another process has removed its submission.", null);
    QueueFill fill = new QueueFill(servers, order, retry);
    try (JobSession session =
        JobSession.of(ledger, order.job(), order.spec(), created, request.holder())) {
      try {
        session.keepLead();
        HandedOverItems.Pass list = order.items().open(call);
        if (list.small().isPresent()) {
          sealed = store(ledger, request, list.small().get());
        } else if (ledger.durably(() -> open(ledger, request)).isPresent()) {
          sealed = Optional.of(fill.run(session, list));
        }
      } catch (GleanerException e) {
        if (e instanceof StoppedException
            || !(e.kind() == ErrorKind.TRANSIENT || isGoneOrSealed(request.uid()))) {
          throw e;
        }
        failure = e;
      }
    } finally {
      if (sealed.isEmpty()) {
        cleanUp(request.uid(), fill.withQueues());
      }
    }
    if (sealed.isEmpty()) {
      requireAnotherTry(failure, number);
    } else if (fill.withQueues().isPresent()) {
      retry.insistOn(() -> servers.index().add(entryOf(request)));
    }
    return sealed;
  }

  private boolean isGoneOrSealed(String uid) {
    return retry
        .insist(() -> servers.read(order.job().value()))
        .filter(it -> it.uid().equals(uid) && it.total() < 0)
        .filter(it -> !it.submission().orElseThrow().deleting())
        .isEmpty();
  }

  private void requireAnotherTry(GleanerException error, int number) {
    LOG.debug("a try to submit Job {} has failed", order.job(), error);
    boolean isSealed =
        retry
            .insist(() -> servers.read(order.job().value()))
            .filter(SharedServers::isVisible)
            .isPresent();
    if (isSealed || (number < MAX_TRIES && order.items().canStartOver())) {
      return;
    }
    throw GleanerException.unreachable(
        "Job %s could not be submitted, and none of its items has run. %s %s"
            .formatted(
                order.job(),
                RetryLoop.sentence(error),
                order.items().canStartOver()
                    ? "This was try number %s.".formatted(number)
                    : "Its items cannot be read again: give a Supplier, so that submit() can start over."),
        error);
  }

  /**
   * Deletes a try that has failed, unless it is sealed after all. If that fails too, a worker or
   * the next submitter does it.
   *
   * @param withQueues the Job as it was when this process declared its queues, if it has done so
   */
  private void cleanUp(String uid, Optional<JobSnapshot> withQueues) {
    boolean interrupted = Thread.interrupted();
    RetryLoop briefly = new RetryLoop(new StopSignal(CLEAN_UP_TIMEOUT), Notices.NONE);
    try (LedgerCalls ledger = servers.ledger(order.job().value(), uid, briefly)) {
      JobSnapshot job =
          withQueues
              .or(() -> ledger.read(LedgerReading::summary).filter(it -> it.uid().equals(uid)))
              .orElse(null);
      if (job == null) {
        return;
      }
      if (withQueues.isEmpty() && job.total() < 0) {
        // The session has not learned the token of the lead that came with the Job.
        ledger.send(new LedgerRequest.StepDown(0));
      }
      JobRemoval removal = new JobRemoval(servers, ledger, job);
      if (removal.begin(BeginDeletion.Cause.ABANDONED)) {
        removal.finish(/* waits= */ false, () -> {});
      } else if (withQueues.isPresent()) {
        // This process may have declared the queues after another had deleted them.
        removal.deleteIfGivenUp(job.submission().orElseThrow().queues());
      }
    } catch (GleanerException e) {
      LOG.debug("the failed try to submit Job {} is left to others", order.job(), e);
    } finally {
      if (interrupted) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
