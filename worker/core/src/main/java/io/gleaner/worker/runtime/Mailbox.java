package io.gleaner.worker.runtime;

import io.gleaner.ledger.Ledger;
import io.gleaner.queue.QueueEvent;
import io.gleaner.worker.state.WorkerEvent;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * The inbox of the worker's thread, which holds events for the state machine and tasks of the
 * runtime. It also listens to the ledger and the queue, and logs when they connect or disconnect.
 */
final class Mailbox implements Ledger.Hints, Consumer<QueueEvent> {

  private static final Logger LOG = LoggerFactory.getLogger(Mailbox.class);

  /**
   * Logs the ledger's connection state. It is a separate logger so that it can be silenced when a
   * coordinator reports a lost ledger once for all its workers.
   */
  private static final Logger LEDGER_LOG = LoggerFactory.getLogger(Ledger.class);

  private final LinkedBlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
  private final Semaphore urgent = new Semaphore(0);
  private final Consumer<WorkerEvent> machine;
  private String lastProblem = "";
  private volatile Level disconnectLevel = Level.WARN;

  Mailbox(Consumer<WorkerEvent> machine) {
    this.machine = machine;
  }

  /** Returns the current time of the worker's monotonic clock, in milliseconds. */
  static long now() {
    return LeaseClock.SYSTEM.millis();
  }

  /** Queues an event for the state machine. May be called from any thread. */
  void post(WorkerEvent event) {
    tasks.add(() -> machine.accept(event));
  }

  /**
   * Passes an event to the state machine without queueing it. Only the worker's thread may call
   * this.
   */
  void deliver(WorkerEvent event) {
    machine.accept(event);
  }

  /** Queues a task to run on the worker's thread. May be called from any thread. */
  void run(Runnable task) {
    tasks.add(task);
  }

  /**
   * Waits for the next task and returns it, or returns null if none arrives before the time {@code
   * until}.
   */
  @Nullable Runnable next(long until) throws InterruptedException {
    return tasks.poll(Math.max(0, until - now()), TimeUnit.MILLISECONDS);
  }

  /** Lets tasks accumulate for this long, or until one of them is urgent. */
  void linger(long millis) throws InterruptedException {
    if (urgent.tryAcquire(millis, TimeUnit.MILLISECONDS)) {
      urgent.drainPermits();
    }
  }

  /** Marks the task that was queued last as urgent. May be called from any thread. */
  void hurry() {
    urgent.release();
  }

  /** Returns the next task without waiting, or null if there is none. */
  @Nullable Runnable poll() {
    return tasks.poll();
  }

  @Override
  public void accept(QueueEvent event) {
    if (event instanceof QueueEvent.Up) {
      if (lastProblem.isEmpty()) {
        LOG.debug("The queue is connected.");
      } else {
        // Whoever has seen the warning should also see that it no longer applies.
        LOG.warn("The queue is connected again.");
      }
      lastProblem = "";
    } else if (event instanceof QueueEvent.Down down) {
      lastProblem = down.why();
      LOG.warn("{}", lastProblem);
    } else if (event instanceof QueueEvent.LaneLost lost && !lost.why().equals(lastProblem)) {
      lastProblem = lost.why();
      LOG.warn("{}", lastProblem);
    } else if (event instanceof QueueEvent.Settled settled && !settled.why().isEmpty()) {
      LOG.warn("{}", settled.why());
    }
    post(new WorkerEvent.OfQueue(event));
  }

  @Override
  public void connected() {
    LEDGER_LOG.debug("The ledger is connected.");
    changed();
  }

  void logDisconnectsAt(Level level) {
    disconnectLevel = level;
  }

  @Override
  public void disconnected(String why) {
    LEDGER_LOG.atLevel(disconnectLevel).log("{}", why);
  }

  @Override
  public void changed() {
    post(new WorkerEvent.JobChanged());
    hurry();
  }

  @Override
  public void straggler(long index) {
    post(new WorkerEvent.Straggler(index));
  }

  @Override
  public void offered() {
    post(new WorkerEvent.Offered());
  }

  @Override
  public void freed(long index) {
    post(new WorkerEvent.Freed(index));
  }
}
