package io.gleaner.worker.runtime;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.reconnect.ExponentialBackoff;
import io.gleaner.worker.state.WorkerEvent;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends a worker's requests to the ledger in order, and retries each until it is answered. All
 * requests are safe to repeat except heartbeats, which list the grants held at one moment and are
 * therefore dropped on failure. While replies are slow, it makes the worker pause its claims.
 *
 * <p>Only the worker's thread may use this class. An error that retrying cannot fix is thrown on
 * that thread.
 */
final class LedgerSender {
  private static final Logger LOG = LoggerFactory.getLogger(LedgerSender.class);

  /** This logger is silenced in the workers of a run, which reports the ledger's problems once. */
  private static final Logger LEDGER_LOG = LoggerFactory.getLogger(Ledger.class);

  private static final ExponentialBackoff PAUSES =
      new ExponentialBackoff(Duration.ofMillis(50), Duration.ofSeconds(2));

  private final Ledger ledger;
  private final Mailbox mailbox;
  private final ArrayDeque<LedgerRequest> unanswered = new ArrayDeque<>();
  private final DistanceMeter distance = new DistanceMeter();
  private final BarrierWatch barriers = new BarrierWatch();
  private boolean warnedOfBarriers;
  private int round;
  private boolean waiting;
  private int failures;
  private ClaimBackoff claimBackoff = new ClaimBackoff(LedgerSpec.DEFAULT_LEASE_MILLIS);

  LedgerSender(Ledger ledger, Mailbox mailbox) {
    this.ledger = ledger;
    this.mailbox = mailbox;
  }

  void send(LedgerRequest request) {
    unanswered.add(request);
    if (!waiting) {
      call(request);
    }
  }

  void barrier(long number) {
    barriers.begun(Mailbox.now());
    ledger
        .barrier()
        .whenComplete((nothing, error) -> mailbox.run(() -> barrierEnded(number, error)));
  }

  /** Returns a sentence that says why no barrier passes, or an empty text. */
  String error() {
    return barriers.error(Mailbox.now());
  }

  private void barrierEnded(long number, @Nullable Throwable error) {
    if (error == null) {
      barriers.passed();
      if (warnedOfBarriers) {
        warnedOfBarriers = false;
        LEDGER_LOG.warn("Finished items are acknowledged again.");
      }
      mailbox.deliver(new WorkerEvent.BarrierPassed(number));
      return;
    }
    LOG.debug("barrier {} failed", number, error);
    GleanerException known = GleanerException.behind(error, GleanerException.class);
    String why = known == null ? error.toString() : known.getMessage();
    barriers.failed("Finished items cannot be acknowledged: " + why + ".", Mailbox.now());
    if (!warnedOfBarriers && !error().isEmpty()) {
      warnedOfBarriers = true;
      LEDGER_LOG.warn("{}", error());
    }
    mailbox.deliver(new WorkerEvent.BarrierBroken(number));
  }

  private void call(LedgerRequest request) {
    int sentIn = round;
    long sentAt = Mailbox.now();
    ledger
        .send(request)
        .whenComplete((reply, error) -> {
          // The worker's thread may come to the reply much later.
          long tookMillis = Mailbox.now() - sentAt;
          mailbox.run(() -> ended(request, sentIn, sentAt, tookMillis, reply, error));
          if (request instanceof LedgerRequest.Renew) {
            // Its reply may say that nothing else is to start.
            mailbox.hurry();
          }
        });
  }

  private void ended(
      LedgerRequest request,
      int sentIn,
      long sentAt,
      long tookMillis,
      @Nullable LedgerReply reply,
      @Nullable Throwable error) {
    if (sentIn != round) {
      return;
    }
    if (reply != null) {
      unanswered.remove();
      failures = 0;
      if (reply instanceof LedgerReply.Registered registered) {
        claimBackoff = new ClaimBackoff(registered.spec().shortLeaseMillis());
      }
      paceClaims(request, sentAt);
      distance
          .answeredAfter(tookMillis)
          .ifPresent(millis -> mailbox.deliver(new WorkerEvent.DistanceMeasured(millis)));
      mailbox.deliver(new WorkerEvent.Answered(request, reply, sentAt));
    } else {
      failed(error);
    }
  }

  private void paceClaims(LedgerRequest request, long sentAt) {
    boolean claimed =
        request instanceof LedgerRequest.Exchange exchange && !exchange.claims().isEmpty();
    long now = Mailbox.now();
    OptionalLong until =
        claimBackoff.answered(sentAt, now, claimed, ThreadLocalRandom.current().nextDouble());
    if (until.isPresent()) {
      LOG.debug(
          "the ledger answered in {} ms; claiming again in {} ms",
          now - sentAt,
          until.getAsLong() - now);
      mailbox.deliver(new WorkerEvent.ClaimsPaused(until.getAsLong()));
    }
  }

  /**
   * Handles a failed request. After a pause, it is sent again together with all later requests, in
   * the original order; replies to their earlier copies are ignored.
   */
  private void failed(@Nullable Throwable error) {
    round++;
    GleanerException known = GleanerException.behind(error, GleanerException.class);
    if (known == null || known.kind() != ErrorKind.TRANSIENT) {
      throw known != null
          ? known
          : new GleanerException(
              ErrorKind.INVARIANT_BROKEN,
              "A request to the ledger failed with an unexpected error.",
              error);
    }
    waiting = true;
    long pauseMillis =
        PAUSES.after(++failures, ThreadLocalRandom.current().nextDouble()).toMillis();
    LOG.debug("the ledger does not answer; retrying in {} ms", pauseMillis, known);
    CompletableFuture.delayedExecutor(pauseMillis, TimeUnit.MILLISECONDS, mailbox::run)
        .execute(this::resendAll);
    for (LedgerRequest request : List.copyOf(unanswered)) {
      if (request instanceof LedgerRequest.Renew renew) {
        unanswered.remove(request);
        mailbox.deliver(new WorkerEvent.Unanswered(renew));
      }
    }
  }

  private void resendAll() {
    waiting = false;
    unanswered.forEach(this::call);
  }
}
