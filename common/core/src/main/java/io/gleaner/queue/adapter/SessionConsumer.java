package io.gleaner.queue.adapter;

import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.UncaughtErrors;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.Lanes;
import io.gleaner.queue.QueueEvent;
import io.gleaner.reconnect.ExponentialBackoff;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The base class of the queue consumers. It runs all operations in order on its own thread, so that
 * callers never wait for the network. Operations apply to the current connection; when that is
 * lost, so are all its lanes and deliveries.
 *
 * @param <S> the session type: one connection with its lanes, used only on the consumer's thread
 */
public abstract class SessionConsumer<S extends Lanes> implements ItemConsumer {
  private static final Logger LOG = LoggerFactory.getLogger(SessionConsumer.class);
  private static final int CLOSE_TIMEOUT_SECONDS = 10;

  private final ScheduledThreadPoolExecutor thread;
  private final ExponentialBackoff pauses;
  private final Consumer<S> poll;
  private final long pollIntervalMillis;

  /**
   * The listener, or null before {@link #start} and after {@link #close}, when events are dropped.
   */
  private @Nullable Consumer<QueueEvent> listener;

  /**
   * The current session, or null while disconnected. This field and the following ones are written
   * only on the consumer's thread.
   */
  private volatile @Nullable S session;

  /** Why there is no connection, or why no lane can be opened on it; otherwise empty. */
  private volatile String error = "";

  private int failures;
  private int queueMisses;
  private boolean reportedDown;
  private boolean reportedRefused;

  /**
   * Creates a consumer whose thread starts with the first task and accepts none after {@link
   * #close}. After {@link #start}, {@code poll} runs on the current session every {@code
   * pollIntervalMillis}.
   */
  protected SessionConsumer(
      String threadName, ExponentialBackoff pauses, Consumer<S> poll, long pollIntervalMillis) {
    this.poll = poll;
    this.pollIntervalMillis = pollIntervalMillis;
    this.pauses = pauses;
    this.thread =
        new ScheduledThreadPoolExecutor(
            1, DaemonThreads.named(threadName), new ThreadPoolExecutor.DiscardPolicy());
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /**
   * Connects, on the consumer's thread. The implementation must then call {@link #up} or {@link
   * #failed}.
   */
  protected abstract void connect();

  /**
   * Closes a connection whose state is unknown after an unexpected error, so that a new one is
   * made.
   */
  protected abstract void abandon(S broken);

  /** Closes the connection and releases all other resources. */
  protected abstract void disconnect();

  @Override
  public void start(Consumer<QueueEvent> newListener) {
    setListener(newListener);
    post(this::connect);
    Runnable task = () -> inSession(poll);
    var _ =
        thread.scheduleWithFixedDelay(
            task, pollIntervalMillis, pollIntervalMillis, TimeUnit.MILLISECONDS);
  }

  private synchronized void setListener(@Nullable Consumer<QueueEvent> newListener) {
    listener = newListener;
  }

  /**
   * Passes an event to the listener. The lock ensures that the listener receives one event at a
   * time.
   */
  public final synchronized void report(QueueEvent event) {
    if (event instanceof QueueEvent.Delivered) {
      // One lane is enough to work, even if another could not be opened.
      error = "";
    }
    if (listener != null) {
      listener.accept(event);
    }
  }

  @Override
  public final void withLanes(Consumer<Lanes> call) {
    inSession(call::accept);
  }

  @Override
  public String error() {
    return error;
  }

  @Override
  public final void close() {
    boolean worthWaiting = session != null;
    post(() -> {
      setListener(null);
      disconnect();
      session = null;
      thread.shutdown();
    });
    try {
      if (worthWaiting && !thread.awaitTermination(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("The connection to the queue did not close in time.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns the current session, or null while disconnected. */
  protected final @Nullable S session() {
    return session;
  }

  /** Makes a new session the current one and reports {@link QueueEvent.Up}. */
  protected final void up(S fresh) {
    session = fresh;
    error = "";
    failures = 0;
    queueMisses = 0;
    reportedDown = false;
    reportedRefused = false;
    report(new QueueEvent.Up());
  }

  /** Forgets the current session and reports {@link QueueEvent.Down}. */
  protected final void down(String why) {
    session = null;
    error = why;
    reportedDown = true;
    report(new QueueEvent.Down(why));
  }

  /**
   * Reports a failed connection attempt and schedules the next one. {@code refused} is true if the
   * user must fix the cause.
   */
  protected final void failed(GleanerException why, boolean refused) {
    error = String.valueOf(why.getMessage());
    if (refused) {
      refused(why);
    } else if (!reportedDown && !reportedRefused) {
      down(error);
    }
    connectLater();
  }

  /**
   * Schedules a connection attempt after a delay that grows with the number of consecutive
   * failures.
   */
  protected final void connectLater() {
    later(++failures, this::connect);
  }

  /** Reports an error that the user must fix, at most once until the next successful connection. */
  public final void refused(GleanerException why) {
    if (!reportedRefused) {
      reportedRefused = true;
      report(new QueueEvent.Refused(why));
    }
  }

  /**
   * Reports that lanes were lost because their queue is missing or unusable. Repeated reports are
   * delayed more and more, so that a caller that reopens lanes at once does not spin.
   */
  public final void lost(List<Integer> lanes, String why) {
    S of = session;
    if (of != null) {
      error = why;
    }
    later(
        queueMisses++,
        () -> {
          if (Objects.equals(session, of)) {
            lanes.forEach(lane -> report(new QueueEvent.LaneLost(lane, why)));
          }
        });
  }

  /** Records that the queue works, which resets the delay of {@link #lost}. */
  public final void found() {
    error = "";
    queueMisses = 0;
  }

  /**
   * Runs a task with the current session on the consumer's thread. The task is dropped if there is
   * no session at that time.
   */
  public final void inSession(Consumer<S> task) {
    post(() -> {
      S current = session;
      if (current != null) {
        task.accept(current);
      }
    });
  }

  /** Runs a task on the consumer's thread. */
  public final void post(Runnable task) {
    thread.execute(() -> guarded(task));
  }

  private void later(int consecutiveFailures, Runnable task) {
    double random = ThreadLocalRandom.current().nextDouble();
    long millis =
        consecutiveFailures == 0 ? 0 : pauses.after(consecutiveFailures, random).toMillis();
    var _ = thread.schedule(() -> guarded(task), millis, TimeUnit.MILLISECONDS);
  }

  /**
   * Runs a task and logs any exception, which the executor would otherwise swallow. The connection
   * is then replaced, because the task may have left it in an inconsistent state.
   */
  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("Unexpected error while consuming from the queue; reconnecting", e);
      S current = session;
      if (current != null) {
        abandon(current);
      }
    } catch (Error e) {
      UncaughtErrors.say(e);
      throw e;
    }
  }
}
