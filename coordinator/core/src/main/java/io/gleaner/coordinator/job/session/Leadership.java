package io.gleaner.coordinator.job.session;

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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongFunction;

/**
 * Manages this process's role as the leader of a Job, its only active coordinator. Leadership is
 * acquired when needed, and renewed in the background after {@link #keep}.
 */
final class Leadership implements AutoCloseable {
  static final Duration TTL = Duration.ofSeconds(10);
  private static final Duration RENEW_INTERVAL = Duration.ofSeconds(3);
  private static final long MIN_WAIT_MILLIS = 100;
  private static final long MAX_WAIT_MILLIS = 1_000;

  private final LedgerCalls calls;
  private final String job;
  final String holder;
  private final StopSignal closed = new StopSignal();
  private final AtomicLong token = new AtomicLong();
  private boolean renewing;
  private volatile boolean waited;
  private final AtomicReference<Runnable> unlock = new AtomicReference<>(() -> {});

  Leadership(LedgerCalls calls, String job, String holder) {
    this.calls = calls;
    this.job = job;
    this.holder = holder;
  }

  /**
   * Sends a request as the leader, and acquires the leadership again if it was lost. Returns {@link
   * LedgerReply.Absent} if the Job no longer exists.
   */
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

  /**
   * Returns the leader token, waiting while another coordinator is the leader. Returns 0 if the Job
   * no longer exists.
   */
  long acquire() {
    long held = token.get();
    RetryLoop retry = calls.retry();
    boolean reported = false;
    while (held == 0) {
      LedgerReply reply = calls.send(request());
      if (reply instanceof LedgerReply.Leading leading) {
        held = leading.token();
        token.set(held);
      } else if (reply instanceof LedgerReply.NotLeader other) {
        waited = true;
        if (!reported) {
          String why =
              "Job %s is in use by %s: waiting for that process to finish (or for %.0f s, if it has died).";
          retry.notices().say(why.formatted(job, other.holder(), other.waitMillis() / 1000.0));
          reported = true;
        }
        long wait = Math.min(other.waitMillis() + 1, MAX_WAIT_MILLIS);
        retry.stopToken().goOnOrThrow(Duration.ofMillis(Math.max(MIN_WAIT_MILLIS, wait)));
      } else {
        return 0;
      }
    }
    return held;
  }

  /**
   * Works like {@link #acquire}, but asks the ledger even if this process has a token, which may
   * have expired unnoticed. Returns false if the Job no longer exists.
   */
  boolean acquireAgain() {
    token.set(0);
    return acquire() != 0;
  }

  /** Returns whether this process has ever found another one leading the Job. */
  boolean hasWaited() {
    return waited;
  }

  /**
   * Renews the leadership in the background until this is closed, and acquires it again if it was
   * lost.
   */
  synchronized void keep() {
    if (!renewing) {
      renewing = true;
      Background.repeat("gleaner-lead", RENEW_INTERVAL, closed, this::renew);
    }
  }

  /**
   * Renews the leadership. It is synchronized with {@link #close}, so that released leadership is
   * not acquired again.
   */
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
      // Other ledger calls report the error to the user. The next renewal tries again.
      if (e.kind() != ErrorKind.TRANSIENT) {
        token.set(0);
      }
    }
  }

  /**
   * Releases the leadership for longer than the renewal interval, and returns whether another
   * process has taken it.
   */
  synchronized boolean giveWay() {
    stepDown();
    calls.retry().stopToken().goOnOrThrow(RENEW_INTERVAL.plusSeconds(1));
    return calls.read(LedgerReading::summary).filter(it -> !it.leader().isEmpty()).isPresent();
  }

  void releaseOnClose(Runnable lock) {
    unlock.set(lock);
  }

  /**
   * Releases the state folder and the leadership. A failure is not retried, because leadership
   * expires by itself.
   */
  @Override
  public synchronized void close() {
    try {
      closed.request();
      unlock.getAndSet(() -> {}).run();
    } finally {
      stepDown();
    }
  }

  void stepDown() {
    long held = token.getAndSet(0);
    try {
      if (held != 0) {
        calls.attempt(new LedgerRequest.StepDown(held));
      }
    } catch (GleanerException e) {
      // The leadership will expire by itself.
    }
  }

  private LedgerRequest request() {
    return new LedgerRequest.Lead(holder, TTL.toMillis());
  }
}
