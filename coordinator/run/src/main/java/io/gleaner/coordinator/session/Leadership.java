package io.gleaner.coordinator.session;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/** This process's lead over a Job: taken when needed, and renewed by a thread once started. */
final class Leadership implements AutoCloseable {
  private static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration RENEW_EVERY = Duration.ofSeconds(3);
  private static final long SHORTEST_WAIT_MILLIS = 100;
  private static final long LONGEST_WAIT_MILLIS = 1_000;

  private final LedgerCalls calls;
  private final String job;
  final String holder;
  private final StopSignal closed = new StopSignal();
  private final AtomicLong token = new AtomicLong();
  private boolean kept;

  Leadership(LedgerCalls calls, String job, String holder) {
    this.calls = calls;
    this.job = job;
    this.holder = holder;
  }

  /** Sends a request as {@link JobSession#asLeader} does; Absent if the Job is gone. */
  LedgerReply send(LongFunction<LedgerRequest> request) {
    while (true) {
      long held = acquire();
      if (held == 0) {
        return new LedgerReply.Absent(null);
      }
      LedgerReply reply = calls.send(request.apply(held));
      if (!(reply instanceof LedgerReply.NotLeader)) {
        return reply;
      }
      token.compareAndSet(held, 0);
    }
  }

  /** The leader token; waits while another coordinator leads. 0 if the Job is gone. */
  long acquire() {
    long held = token.get();
    RetryLoop retry = calls.retry();
    boolean told = false;
    while (held == 0) {
      LedgerReply reply = calls.send(request());
      if (reply instanceof LedgerReply.Leading leading) {
        held = leading.token();
        token.set(held);
      } else if (reply instanceof LedgerReply.NotLeader other) {
        if (!told) {
          String why =
              "Job %s is in use by %s: waiting until that ends (if it is dead, for %.0f s).";
          retry.notices().accept(why.formatted(job, other.holder(), other.waitMillis() / 1000.0));
          told = true;
        }
        long wait = Math.min(other.waitMillis() + 1, LONGEST_WAIT_MILLIS);
        retry.stopToken().goOnOrThrow(Duration.ofMillis(Math.max(SHORTEST_WAIT_MILLIS, wait)));
      } else {
        return 0;
      }
    }
    return held;
  }

  /** Renews the lead in the background until closed, and takes it back when it was lost. */
  synchronized void keep() {
    if (!kept) {
      kept = true;
      Background.repeat("gleaner-lead", RENEW_EVERY, closed, this::renew);
    }
  }

  /** One at a time with {@link #close}: a lead that was given back is not taken again. */
  synchronized void renew() {
    if (closed.requested()) {
      return;
    }
    try {
      LedgerReply reply = calls.attempt(request());
      if (reply instanceof LedgerReply.Leading leading) {
        token.set(leading.token());
      } else if (reply instanceof LedgerReply.NotLeader) {
        token.set(0);
      }
    } catch (GleanerException e) {
      // Whoever needs the ledger for more than its lead says so; the lead is asked for again.
      if (e.kind() != ErrorKind.TRANSIENT) {
        token.set(0);
      }
    }
  }

  /** Leaves the lead free for longer than a leader needs to renew it; whether one has taken it. */
  synchronized boolean giveWay() {
    stepDown();
    calls.retry().stopToken().goOnOrThrow(RENEW_EVERY.plusSeconds(1));
    return calls.read(LedgerReading::summary).filter(it -> !it.leader().isEmpty()).isPresent();
  }

  /** Gives the lead back; without insisting, as it expires by itself. */
  @Override
  public synchronized void close() {
    closed.request();
    stepDown();
  }

  private void stepDown() {
    long held = token.getAndSet(0);
    try {
      if (held != 0) {
        calls.attempt(new LedgerRequest.StepDown(held));
      }
    } catch (GleanerException e) {
      // The lead ends with its time.
    }
  }

  private LedgerRequest request() {
    return new LedgerRequest.Lead(holder, TTL.toMillis());
  }
}
