package io.gleaner.queue.adapter;

import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import io.gleaner.process.UncaughtErrors;
import io.gleaner.queue.ItemConsumer;
import io.gleaner.queue.Lanes;
import io.gleaner.queue.QueueEvent;
import io.gleaner.retry.ReconnectDelay;
import java.util.List;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does everything in its order on one thread of its own, so that no caller ever waits for the
 * network. Calls are for the connection that stands: with a lost one all lanes and deliveries are
 * gone.
 *
 * @param <S> a connection with its lanes, used on that thread
 */
public abstract class SessionConsumer<S extends Lanes> implements ItemConsumer {
  private static final Logger LOG = LoggerFactory.getLogger(SessionConsumer.class);
  private static final int LONGEST_CLOSE_SECONDS = 10;

  private final ScheduledThreadPoolExecutor thread;
  private final ReconnectDelay pauses;
  private final Consumer<S> look;
  private final long lookMillis;

  /** Null before the start and after the end: then nothing is told. */
  private @Nullable Consumer<QueueEvent> listener;

  /** From here on: written on the thread only. */
  private volatile @Nullable S session;

  private int failures;
  private int misses;
  private boolean toldDown;
  private boolean toldRefused;

  /**
   * The thread starts with the first task; after {@link #close} it takes none. Once started, it has
   * the connection that stands looked after every {@code lookMillis}.
   */
  protected SessionConsumer(
      String threadName, ReconnectDelay pauses, Consumer<S> look, long lookMillis) {
    this.look = look;
    this.lookMillis = lookMillis;
    this.pauses = pauses;
    this.thread =
        new ScheduledThreadPoolExecutor(
            1, DaemonThreads.named(threadName), new ThreadPoolExecutor.DiscardPolicy());
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
  }

  /** Connects, on the thread: then comes {@link #up}, or {@link #failed}. */
  protected abstract void connect();

  /** Ends a connection, for its work has failed in an unknown way: another one is made. */
  protected abstract void abandon(S broken);

  /** Ends everything. */
  protected abstract void disconnect();

  @Override
  public void start(Consumer<QueueEvent> hearing) {
    hear(hearing);
    post(this::connect);
    Runnable task = () -> inSession(look);
    var unused = thread.scheduleWithFixedDelay(task, lookMillis, lookMillis, TimeUnit.MILLISECONDS);
  }

  private synchronized void hear(@Nullable Consumer<QueueEvent> hearing) {
    listener = hearing;
  }

  /** Tells the listener one thing at a time. */
  public final synchronized void tell(QueueEvent event) {
    if (listener != null) {
      listener.accept(event);
    }
  }

  @Override
  public final void withLanes(Consumer<Lanes> call) {
    inSession(call::accept);
  }

  @Override
  public final void close() {
    boolean worthWaiting = session != null;
    post(
        () -> {
          hear(null);
          disconnect();
          session = null;
          thread.shutdown();
        });
    try {
      if (worthWaiting && !thread.awaitTermination(LONGEST_CLOSE_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("The connection to the queue did not close in time.");
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** The connection that stands. */
  protected final @Nullable S session() {
    return session;
  }

  /** This connection stands from now on. */
  protected final void up(S fresh) {
    session = fresh;
    failures = 0;
    misses = 0;
    toldDown = false;
    toldRefused = false;
    tell(new QueueEvent.Up());
  }

  /** No connection stands any more. */
  protected final void down(String why) {
    session = null;
    toldDown = true;
    tell(new QueueEvent.Down(why));
  }

  /** No connection could be made; {@code refused}, if only a person can mend that. */
  protected final void failed(GleanerException why, boolean refused) {
    if (refused) {
      refused(why);
    } else if (!toldDown && !toldRefused) {
      down(String.valueOf(why.getMessage()));
    }
    connectLater();
  }

  /** Connects after a pause, which grows with the failures in a row. */
  protected final void connectLater() {
    later(++failures, this::connect);
  }

  /** Tells, once, what only a person can mend. */
  public final void refused(GleanerException why) {
    if (!toldRefused) {
      toldRefused = true;
      tell(new QueueEvent.Refused(why));
    }
  }

  /** The queue of these lanes is not there: slows down a caller that opens others at once. */
  public final void lost(List<Integer> lanes, String why) {
    S of = session;
    later(
        misses++,
        () -> {
          if (session == of) {
            lanes.forEach(lane -> tell(new QueueEvent.LaneLost(lane, why)));
          }
        });
  }

  /** The queue is there. */
  public final void found() {
    misses = 0;
  }

  /** Does it on the thread, unless there is no connection then. */
  public final void inSession(Consumer<S> task) {
    post(
        () -> {
          S current = session;
          if (current != null) {
            task.accept(current);
          }
        });
  }

  /** Does it on the thread. */
  public final void post(Runnable task) {
    thread.execute(() -> guarded(task));
  }

  private void later(int inARow, Runnable task) {
    double chance = ThreadLocalRandom.current().nextDouble();
    long millis = inARow == 0 ? 0 : pauses.after(inARow, chance).toMillis();
    var unused = thread.schedule(() -> guarded(task), millis, TimeUnit.MILLISECONDS);
  }

  /** An executor would swallow it. Whatever state it left, a new connection has none of it. */
  private void guarded(Runnable task) {
    try {
      task.run();
    } catch (RuntimeException e) {
      LOG.error("The queue's adapter failed; it reconnects", e);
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
