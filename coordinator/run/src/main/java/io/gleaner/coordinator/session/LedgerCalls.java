package io.gleaner.coordinator.session;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Waits for a ledger's answers, through lost connections and restarts. For several threads. */
public final class LedgerCalls implements AutoCloseable {
  private final Ledger ledger;
  private final LedgerReading reading;
  private final RetryLoop retry;
  private final AtomicLong breaks = new AtomicLong();
  private volatile boolean alone;
  private volatile boolean closed;

  /**
   * Calls over a ledger that nobody else uses from now on; closing them closes it.
   *
   * @param alone the caller has just started this Redis under a new password, and every worker of
   *     an earlier run is dead: so nobody else holds a lease
   * @param notices hears sentences for the person, from any thread
   */
  public <L extends Ledger & LedgerReading> LedgerCalls(
      L ledger, boolean alone, StopToken stopToken, Consumer<String> notices) {
    this.ledger = ledger;
    this.reading = ledger;
    this.alone = alone;
    // What is closed looks as if it could not be reached: whoever still asks would do so for ever.
    this.retry = new RetryLoop(duration -> !closed && stopToken.pause(duration), notices);
    ledger.subscribe(
        new Ledger.Hints() {
          @Override
          public void disconnected(String why) {
            breaks.incrementAndGet();
          }
        });
  }

  /** Makes something that takes these calls over; if that fails, they are closed. */
  public <T> T handOver(Function<LedgerCalls, T> making) {
    try {
      return making.apply(this);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  /** Sends a request until it is answered by other than {@link LedgerReply.Restarted}. */
  public LedgerReply send(LedgerRequest request) {
    while (true) {
      LedgerReply reply = retry.insist(() -> attempt(request));
      if (!(reply instanceof LedgerReply.Restarted)) {
        return reply;
      }
      retry.stopToken().goOnOrThrow(Duration.ZERO);
    }
  }

  /** Sends a request once, and notes a restart of Redis; a transient error without an answer. */
  LedgerReply attempt(LedgerRequest request) {
    LedgerReply reply = await(ledger.send(request));
    if (reply instanceof LedgerReply.Restarted) {
      await(ledger.send(new LedgerRequest.Recover(alone)));
    }
    // From the first answer on there may be workers: a later restart must let them settle.
    alone = false;
    return reply;
  }

  /** Reads until there is an answer. */
  public <T> T read(Function<LedgerReading, T> question) {
    return retry.insist(() -> question.apply(reading));
  }

  /**
   * An answer that survives a crash of Redis: {@code question} is asked again where the barrier is
   * void, because it failed or the connection broke between answer and barrier.
   */
  public <T> T durably(Supplier<T> question) {
    while (true) {
      long before = breaks.get();
      T answer = question.get();
      boolean passed = retry.insist(() -> barrier(before));
      if (passed) {
        return answer;
      }
      retry.stopToken().goOnOrThrow(Duration.ZERO);
    }
  }

  /** False if a connection was lost since: the answer may be of a process that is gone. */
  private boolean barrier(long before) {
    // Asked before too: with the connection lost, there is nothing to insist on.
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

  /** How often the ledger's connection has been lost: each time, it may have lost what was said. */
  public long breaks() {
    return breaks.get();
  }

  /** How these calls wait and try again, and whom they tell of it. */
  public RetryLoop retry() {
    return retry;
  }

  /** Calls that have no answer yet end with a {@link StoppedException}. */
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
