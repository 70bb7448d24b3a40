package io.gleaner.api;

import io.gleaner.failure.ExitCode;
import io.gleaner.worker.hosted.ServingWorker;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * A worker that runs in this JVM, and keeps the JVM alive until it has ended. Its methods may be
 * called from any thread.
 */
public final class RunningWorker implements AutoCloseable {
  /** Why a worker has ended. */
  public enum Outcome {
    /** The Job is complete. */
    COMPLETE,
    /** The Job has failed or was cancelled. */
    FAILED,
    /** The worker was closed or its Job was suspended, so items may be left. */
    STOPPED
  }

  private final ServingWorker worker;
  private final Supplier<WorkerState> state;

  RunningWorker(ServingWorker worker, Supplier<WorkerState> state) {
    this.worker = worker;
    this.state = state;
  }

  /**
   * Returns what a client's worker is doing. This does not ask the servers, and returns at once.
   *
   * @return a snapshot that does not change
   * @throws UnsupportedOperationException if the worker is not from {@link GleanerClient#worker}
   */
  public WorkerState state() {
    return state.get();
  }

  /**
   * Waits until the worker has ended. One that {@linkplain WorkerBuilder#stay stays} ends only when
   * it is closed.
   *
   * @return the Job's outcome
   * @throws JobException if the worker cannot continue, for example because its ledger was flushed
   * @throws InterruptedException if the calling thread is interrupted, which leaves the worker
   *     running
   */
  public Outcome await() throws InterruptedException {
    return await(Duration.ofNanos(Long.MAX_VALUE)).orElseThrow();
  }

  /**
   * Works like {@link #await()}, for a limited time.
   *
   * @param timeout how long to wait; zero only looks
   * @return the Job's outcome, or nothing if the worker is still running
   * @throws InterruptedException if the calling thread is interrupted
   */
  public Optional<Outcome> await(Duration timeout) throws InterruptedException {
    ExitCode code;
    try {
      code = worker.ended().get(TimeUnit.NANOSECONDS.convert(timeout), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      return Optional.empty();
    } catch (ExecutionException e) {
      throw JobException.of(e.getCause() == null ? e : e.getCause());
    }
    return Optional.of(
        switch (code) {
          case COMPLETE -> Outcome.COMPLETE;
          case JOB_FAILED -> Outcome.FAILED;
          default -> Outcome.STOPPED;
        });
  }

  /**
   * Stops the worker as SIGTERM stops {@code gleaner worker}, and waits for it. Running items get
   * the {@linkplain WorkerBuilder#drain drain period}, and are then interrupted and returned to the
   * queue. So does a running {@link WorkerBuilder#onEnd}, which another replica then repeats. The
   * handler is not closed.
   *
   * @throws JobException if a thread of the handler is still running after the grace period. Its
   *     lease is no longer renewed, so another worker may run the same item at the same time
   */
  @Override
  public void close() {
    JobException.translating(worker::close);
  }
}
