package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.RetryLoop;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs a client's calls so that each can be interrupted, and ends if the servers stay away. The
 * RabbitMQ client ignores interrupts in many places, so the work runs on another thread, and the
 * caller only waits for it. This class is thread-safe.
 */
public final class BoundedCalls implements AutoCloseable {
  /** How long a call may make no progress. */
  public static final Duration PATIENCE = Duration.ofSeconds(30);

  private static final Logger LOG = LoggerFactory.getLogger(BoundedCalls.class);

  /** How long stopped work gets to say what it was waiting for. */
  private static final Duration STOP_TIMEOUT = Duration.ofMillis(500);

  private final ExecutorService threads =
      Executors.newCachedThreadPool(DaemonThreads.named("gleaner-client"));
  private final Set<Call> calls = ConcurrentHashMap.newKeySet();
  private final Duration patience;

  /** Creates a runner whose calls fail after this time without progress. */
  public BoundedCalls(Duration patience) {
    this.patience = patience;
  }

  /** What the work of one call can use. It is thread-safe. */
  public static final class Call {
    private final StopSignal stop = new StopSignal();
    private final BlockingQueue<Runnable> forCaller = new LinkedBlockingQueue<>();
    private volatile long progressedAt = System.nanoTime();
    private volatile String lastNotice = "";

    /** Returns a loop that retries until the call is given up. */
    public RetryLoop retry() {
      return new RetryLoop(stop, Notices.to(this::note));
    }

    private void note(String sentence) {
      LOG.debug("{}", sentence);
      // The notice is repeated only when the call gives up.
      lastNotice = sentence.replace(RetryLoop.RETRYING, "");
    }

    /** Records that the servers have answered, and that the call is getting on or rightly waits. */
    public void progressed() {
      progressedAt = System.nanoTime();
      lastNotice = "";
    }

    /**
     * Runs the user's code on the calling thread. Its time does not count as a lack of progress.
     */
    public <T> T onCallersThread(Supplier<T> code) {
      FutureTask<T> task = new FutureTask<>(code::get);
      forCaller.add(task);
      return Background.result(task);
    }
  }

  /**
   * Runs the work, and returns its result or throws its exception.
   *
   * @throws GleanerException a transient error if the work makes no progress for too long
   * @throws InterruptedException if this thread is interrupted. The work then stops by itself.
   * @throws IllegalStateException if this object is closed
   */
  public <T> T run(Function<Call, T> work) throws InterruptedException {
    if (Thread.interrupted()) {
      throw new InterruptedException();
    }
    Call call = new Call();
    FutureTask<T> outcome =
        new FutureTask<>(() -> work.apply(call)) {
          @Override
          protected void done() {
            call.forCaller.add(() -> {});
          }
        };
    calls.add(call);
    Future<?> running = null;
    try {
      running = threads.submit(outcome);
      if (serve(call, outcome)) {
        return resultOf(outcome);
      }
      call.stop.request();
      running.cancel(true);
      throw unavailable(call, outcome);
    } catch (RejectedExecutionException | StoppedException e) {
      throw new IllegalStateException("The Gleaner client is closed.", e);
    } finally {
      calls.remove(call);
      if (running != null && !outcome.isDone()) {
        call.stop.request();
        running.cancel(true);
      }
    }
  }

  private static <T> T resultOf(Future<T> outcome) throws InterruptedException {
    try {
      return outcome.get();
    } catch (ExecutionException e) {
      if (e.getCause() instanceof Error error) {
        throw error;
      }
      throw e.getCause() instanceof RuntimeException known ? known : new IllegalStateException(e);
    }
  }

  /** Runs what the work asks of this thread until it is done, or returns false if it is overdue. */
  private boolean serve(Call call, Future<?> outcome) throws InterruptedException {
    while (!outcome.isDone()) {
      long left = patience.toNanos() - (System.nanoTime() - call.progressedAt);
      if (left <= 0) {
        return false;
      }
      Runnable task = call.forCaller.poll(left, TimeUnit.NANOSECONDS);
      if (task != null) {
        task.run();
        // The notice is kept: the broker may block a publisher that goes on reading its list.
        call.progressedAt = System.nanoTime();
        if (Thread.interrupted()) {
          throw new InterruptedException();
        }
      }
    }
    return true;
  }

  private GleanerException unavailable(Call call, Future<?> outcome) throws InterruptedException {
    StopSignal timeout = new StopSignal(STOP_TIMEOUT);
    while (!outcome.isDone() && !timeout.requested()) {
      call.forCaller.poll(STOP_TIMEOUT.toNanos(), TimeUnit.NANOSECONDS);
    }
    Throwable cause = outcome.isDone() ? lastError(outcome) : null;
    String why =
        cause instanceof GleanerException error ? RetryLoop.sentence(error) : call.lastNotice;
    return GleanerException.unreachable(
        "Gave up after waiting %s s for the servers. %s"
            .formatted(patience.toSeconds(), why.isEmpty() ? "They do not answer." : why),
        cause);
  }

  private static @Nullable Throwable lastError(Future<?> outcome) {
    try {
      Background.result(outcome);
      return null;
    } catch (StoppedException e) {
      return Stream.of(e.getSuppressed()).findFirst().orElse(null);
    } catch (RuntimeException e) {
      return e;
    }
  }

  /** Ends the calls in progress, and refuses further ones. */
  @Override
  public void close() {
    calls.forEach(call -> call.stop.request());
    threads.shutdownNow();
  }
}
