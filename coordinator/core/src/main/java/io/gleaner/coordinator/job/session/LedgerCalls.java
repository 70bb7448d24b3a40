package io.gleaner.coordinator.job.session;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.Outage;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.StartReading;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Makes blocking calls to a ledger, and retries them across lost connections and restarts of Redis.
 * Thread-safe.
 */
public final class LedgerCalls implements AutoCloseable {
  private static final Duration AFTER_FAILED_BARRIER = Duration.ofMillis(200);

  /** How long failing barriers may take in total before they are reported. */
  private static final Duration MAX_SILENT_WAIT = Duration.ofSeconds(8);

  /** Barriers also fail while a connection is being replaced, which takes a moment. */
  private static final int MAX_SILENT_BARRIERS = 5;

  private final Ledger ledger;
  private final LedgerReading reading;
  private final StartReading startReading;
  private final RetryLoop retry;
  private final AtomicLong breaks = new AtomicLong();
  private final DiscardReport discards = new DiscardReport();
  private volatile boolean alone;
  private volatile Predicate<JobSnapshot> noWorkerSurvives = job -> true;
  private volatile boolean closed;

  /**
   * Takes ownership of a ledger connection, which {@link #close} closes.
   *
   * @param alone true if the caller has just started this Redis with a new password, so that
   *     recovery need not wait for any lease; but see {@link #aloneOnlyIf}
   * @param notices receives messages for the user, from any thread
   */
  public <L extends Ledger & LedgerReading & StartReading> LedgerCalls(
      L ledger, boolean alone, StopToken stopToken, Notices notices) {
    this.ledger = ledger;
    this.reading = ledger;
    this.startReading = ledger;
    this.alone = alone;
    // A closed ledger looks unreachable, so without this check a pending call would retry forever.
    this.retry = new RetryLoop(duration -> !closed && stopToken.pause(duration), notices);
    ledger.subscribe(discards);
    ledger.subscribe(
        new Ledger.Hints() {
          @Override
          public void disconnected(String why) {
            breaks.incrementAndGet();
          }
        });
  }

  /** Makes recovery respect the leases, unless the Job shows that all its workers have died. */
  public LedgerCalls aloneOnlyIf(Predicate<JobSnapshot> allWorkersAreDead) {
    noWorkerSurvives = allWorkersAreDead;
    return this;
  }

  /**
   * Creates an object that takes ownership of this connection. If that fails, the connection is
   * closed.
   */
  public <T> T handOver(Function<LedgerCalls, T> factory) {
    try {
      return factory.apply(this);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Sends a request, and repeats it until the reply is not {@link LedgerReply.Restarted}. */
  public LedgerReply send(LedgerRequest request) {
    while (true) {
      LedgerReply reply = retry.insist(() -> attempt(request));
      if (!(reply instanceof LedgerReply.Restarted)) {
        return reply;
      }
      retry.stopToken().goOnOrThrow(Duration.ZERO);
    }
  }

  /**
   * Sends a request once, and starts recovery if Redis has restarted. Throws a transient error if
   * there is no reply.
   */
  LedgerReply attempt(LedgerRequest request) {
    LedgerReply reply = await(ledger.send(request));
    if (reply instanceof LedgerReply.Restarted) {
      boolean allDead = alone && reading.summary().filter(noWorkerSurvives).isPresent();
      await(ledger.send(new LedgerRequest.Recover(allDead)));
    }
    // After the first reply there may be workers, so a later restart must give them time to
    // reconnect.
    alone = false;
    return reply;
  }

  /** Makes a call to the Job's streams of bytes, retrying after transient errors. */
  public <T> T streams(Function<ByteStreams, CompletionStage<T>> call) {
    return retry.insist(() -> await(call.apply(ledger.streams())));
  }

  /** Makes a call to the Job's streams of bytes, and neither waits for it nor retries it. */
  public void sendAndForget(Function<ByteStreams, CompletionStage<?>> call) {
    var _ = call.apply(ledger.streams());
  }

  /** Registers a listener for the ledger's notifications, until this connection is closed. */
  public void subscribe(Ledger.Hints listener) {
    ledger.subscribe(listener);
  }

  /** See {@link Ledger#subscribeToResults}. */
  public void subscribeToResults(Runnable listener) {
    ledger.subscribeToResults(listener);
  }

  /** Reads from the ledger, retrying after transient errors. */
  public <T> T read(Function<LedgerReading, T> question) {
    return retry.insist(() -> question.apply(reading));
  }

  /** Returns the ledger for reads that are not retried. */
  public LedgerReading reading() {
    return reading;
  }

  /** Returns the ledger for reads about the starts of items, which are not retried. */
  public StartReading startReading() {
    return startReading;
  }

  /** Makes a call without retrying it. Throws a transient error if there is no reply. */
  public <T> T askOnce(Function<Ledger, CompletionStage<T>> call) {
    return await(call.apply(ledger));
  }

  /**
   * Returns an answer that a crash of Redis cannot undo. It calls {@code question} and then waits
   * for the ledger's durability barrier. Both are repeated if the barrier fails or the connection
   * breaks in between. A barrier that fails slowly or repeatedly is reported as an outage.
   */
  public <T> T durably(Supplier<T> question) {
    Outage outage = null;
    int failures = 0;
    long waitedNanos = 0;
    try {
      while (true) {
        long before = breaks.get();
        T answer = question.get();
        long askedAt = System.nanoTime();
        Duration pause = Duration.ZERO;
        try {
          if (barrier(before)) {
            if (outage != null) {
              outage.end(retry.notices());
            }
            return answer;
          }
        } catch (GleanerException e) {
          if (e.kind() != ErrorKind.TRANSIENT) {
            throw e;
          }
          retry.stopToken().goOnOrThrow(Duration.ZERO);
          failures++;
          waitedNanos += System.nanoTime() - askedAt;
          boolean slow = waitedNanos > MAX_SILENT_WAIT.toNanos();
          if (outage == null
              && (slow || failures > MAX_SILENT_BARRIERS)
              && !DiskSpace.isAwaited()) {
            outage = Outage.join(e, retry.notices());
          }
          pause = AFTER_FAILED_BARRIER;
        }
        retry.stopToken().goOnOrThrow(pause);
      }
    } finally {
      if (outage != null) {
        outage.leave();
      }
    }
  }

  /**
   * Waits for the durability barrier. Returns false if the connection has broken since the count
   * {@code before} was read, because the answer may have come from a Redis process that has
   * crashed.
   */
  private boolean barrier(long before) {
    // Check first too, because the barrier is pointless once the connection has broken.
    if (breaks.get() != before) {
      return false;
    }
    try {
      await(ledger.barrier());
    } catch (GleanerException e) {
      if (e.kind() == ErrorKind.TRANSIENT) {
        breaks.incrementAndGet();
      }
      throw e;
    }
    return breaks.get() == before;
  }

  /**
   * Returns how many times the ledger connection has broken. Each time, Redis may have lost recent
   * writes.
   */
  public long breaks() {
    return breaks.get();
  }

  /** Returns the running work that was discarded since this connection was made. */
  public DiscardReport discards() {
    return discards;
  }

  /** Returns the retry loop of these calls, with its stop token and its receiver of notices. */
  public RetryLoop retry() {
    return retry;
  }

  /** Closes the ledger connection. Pending calls end with a {@link StoppedException}. */
  @Override
  public void close() {
    if (!closed) {
      closed = true;
      ledger.close();
    }
  }

  private static <T extends @Nullable Object> T await(CompletionStage<T> answer) {
    return Background.result(answer.toCompletableFuture());
  }
}
