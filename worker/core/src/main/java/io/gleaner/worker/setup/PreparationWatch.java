package io.gleaner.worker.setup;

import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.worker.handler.Handler;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Interrupts a worker that is still preparing its host when it is no longer wanted. That step may
 * take an hour, and comes before everything else by which a worker is stopped. It is thread-safe.
 */
public final class PreparationWatch {
  private static final long POLL_SECONDS = 2;
  private static final long CLEAN_UP_SECONDS = 3;

  private final CountDownLatch over = new CountDownLatch(1);
  private @Nullable Thread preparing;
  private @Nullable ExitCode verdict;

  /** Thrown when a preparation was abandoned. */
  static final class Abandoned extends Exception {
    private static final long serialVersionUID = 1L;

    final ExitCode code;

    private Abandoned(ExitCode code) {
      this.code = code;
    }
  }

  /** Makes the worker end with this code, and returns true, unless it has finished preparing. */
  public synchronized boolean abandon(ExitCode code) {
    if (over.getCount() > 0 && verdict == null) {
      verdict = code;
      if (preparing != null) {
        preparing.interrupt();
      }
    }
    return over.getCount() > 0;
  }

  /** Listens for SIGTERM and for the end of a launcher while the worker prepares its host. */
  public void listen(boolean launched) {
    Runtime.getRuntime().addShutdownHook(new Thread(this::terminated, "stop-preparing"));
    if (launched) {
      DaemonThreads.start(
          "await-launcher",
          () -> {
            awaitEndOfInput();
            abandon(ExitCode.STOPPED);
          });
    }
  }

  /** Blocks until the standard input ends, which shows that the worker's launcher has exited. */
  public static void awaitEndOfInput() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // Treat a read error like the end of the input.
    }
  }

  private void terminated() {
    if (isPreparing() && abandon(ExitCode.STOPPED)) {
      endsWithin(CLEAN_UP_SECONDS);
      Runtime.getRuntime().halt(ExitCode.STOPPED.code());
    }
  }

  private synchronized boolean isPreparing() {
    return preparing != null;
  }

  /**
   * Opens a handler, unless the worker is stopped or its Job ends first.
   *
   * @param uid the uid of the worker's Job, or empty for any Job of its name
   * @param connection connects to the Job's ledger, which only a long preparation does
   */
  Handler open(Supplier<Handler> handler, String uid, Supplier<RedisLedger> connection)
      throws Abandoned {
    begin();
    DaemonThreads.start("watch-job", () -> watchJob(uid, connection));
    Handler opened = null;
    try {
      opened = handler.get();
      return opened;
    } finally {
      end(opened);
    }
  }

  private synchronized void begin() throws Abandoned {
    if (verdict != null) {
      throw new Abandoned(verdict);
    }
    preparing = Thread.currentThread();
  }

  /**
   * The exception of an abandoned preparation replaces whichever error the interrupt has caused.
   */
  private synchronized void end(@Nullable Handler opened) throws Abandoned {
    over.countDown();
    if (verdict != null) {
      Thread.interrupted();
      if (opened != null) {
        opened.close();
      }
      throw new Abandoned(verdict);
    }
  }

  private void watchJob(String uid, Supplier<RedisLedger> connection) {
    while (!endsWithin(POLL_SECONDS)) {
      try (RedisLedger ledger = connection.get()) {
        do {
          durableEnd(ledger, uid).ifPresent(this::abandon);
        } while (!endsWithin(POLL_SECONDS));
      } catch (GleanerException | CompletionException e) {
        // An outage is no reason to give up the work that has been done so far.
      }
    }
  }

  private static Optional<ExitCode> durableEnd(RedisLedger ledger, String uid) {
    JobSnapshot end = ledger.summary().filter(JobSnapshot::ended).orElse(null);
    if (end == null) {
      return Optional.empty();
    }
    if (!uid.isEmpty() && !uid.equals(end.uid())) {
      // Another Job has taken the name, and its end says nothing about this worker's Job.
      return Optional.of(ExitCode.STOPPED);
    }
    ledger.barrier().toCompletableFuture().join();
    return ledger
        .summary()
        .filter(job -> job.uid().equals(end.uid()) && job.view().equals(end.view()))
        .map(job -> job.view().phase() == Phase.COMPLETE ? ExitCode.COMPLETE : ExitCode.JOB_FAILED);
  }

  private boolean endsWithin(long seconds) {
    try {
      return over.await(seconds, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      throw new IllegalStateException("this private thread must never be interrupted", e);
    }
  }
}
