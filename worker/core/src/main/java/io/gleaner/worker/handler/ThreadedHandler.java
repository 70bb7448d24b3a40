package io.gleaner.worker.handler;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.OutputFile;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.worker.scratch.LeftFiles;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Locale;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A base class for handlers that use one thread per running attempt. An attempt that is started
 * from the previous attempt's completion callback reuses that thread, because switching threads
 * costs more than running a short item.
 */
public abstract class ThreadedHandler<R extends RunningAttempt> implements Handler {
  /**
   * The maximum number of new items that one attempt may find. They travel to and from the ledger
   * in a single message.
   */
  public static final int MAX_FOUND_ITEMS = 1 << 16;

  /** The maximum total size of the items that one attempt may find, in bytes. */
  public static final int MAX_FOUND_BYTES = 8 << 20;

  private static final ThreadLocal<Relay> RELAY = ThreadLocal.withInitial(Relay::new);
  private static final Logger LOG = LoggerFactory.getLogger(ThreadedHandler.class);

  private final Set<R> running = ConcurrentHashMap.newKeySet();
  private final ExecutorService executor;

  /**
   * The tasks for which the system could not create a thread. This is also the lock for {@link
   * #busyThreads}.
   */
  private final Queue<Runnable> withoutThread = new ArrayDeque<>();

  /** True once a task has had to wait for a thread. Until then, no thread needs to take turns. */
  private volatile boolean lackedThread;

  private int busyThreads;
  private volatile AttemptLogs logs = AttemptLogs.NONE;
  private volatile @Nullable Checkpoints checkpoints;
  private volatile @Nullable ItemNeeds needs;
  private volatile @Nullable LeftFiles leftFiles;
  private volatile boolean refusesFoundItems;
  private volatile Turns turns = Turns.UNLIMITED;
  private volatile Consumer<Assignment> doneAfterWarning = assignment -> {};
  private volatile Consumer<Assignment> successDiscarded = assignment -> {};
  private volatile OutsideSignals outsideSignals = OutsideSignals.NONE;

  /**
   * Creates the handler without starting any thread.
   *
   * @param name the prefix of the threads' names
   * @param configureThread configures each new thread before it starts
   */
  protected ThreadedHandler(String name, Consumer<Thread> configureThread) {
    this(ownThreads(name, configureThread));
  }

  /** Creates a handler that runs its attempts on these threads, and shuts them down at its end. */
  protected ThreadedHandler(ExecutorService executor) {
    this.executor = executor;
  }

  /** Returns a pool that starts a thread whenever none is idle. */
  protected static ExecutorService ownThreads(String name, Consumer<Thread> configureThread) {
    AtomicInteger threads = new AtomicInteger();
    return Executors.newCachedThreadPool(task -> {
      Thread thread = new Thread(task, name + "-" + threads.incrementAndGet());
      configureThread.accept(thread);
      return thread;
    });
  }

  /** Creates the handle for an attempt that is about to start. */
  protected abstract R attempt(Assignment assignment);

  /** Runs an attempt on the current thread and returns its outcome. */
  protected abstract AttemptOutcome run(R attempt, Assignment assignment, Stopwatch watch);

  @Override
  public final void logTo(AttemptLogs to) {
    logs = to;
  }

  @Override
  public final void keep(Checkpoints kept) {
    checkpoints = kept;
  }

  @Override
  public final void whenDoneAfterWarning(Consumer<Assignment> listener) {
    doneAfterWarning = listener;
  }

  @Override
  public final void whenSuccessDiscarded(Consumer<Assignment> listener) {
    successDiscarded = listener;
  }

  @Override
  public final void heed(OutsideSignals signals) {
    outsideSignals = signals;
  }

  /** Returns what knows of the signals that other programs send to the attempts' processes. */
  protected final OutsideSignals outsideSignals() {
    return outsideSignals;
  }

  @Override
  public void reportTo(LeftFiles left) {
    leftFiles = left;
  }

  @Override
  public final void refuseFoundItems() {
    refusesFoundItems = true;
  }

  @Override
  public final void limitBy(ItemNeeds stated) {
    needs = stated.isPerItem() ? stated : null;
  }

  /** Returns false if a setting makes every attempt run without {@link Assignment#ahead}. */
  protected final boolean allowsPipelining() {
    return checkpoints == null && needs == null;
  }

  @Override
  public final void paceBy(Turns given) {
    turns = given;
  }

  /** Returns what paces the attempts that have been delayed. */
  protected final Turns turns() {
    return turns;
  }

  @Override
  public final AttemptLogs logs() {
    return logs;
  }

  @Override
  public final RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded) {
    R run = attempt(assignment);
    running.add(run);
    Runnable task = new Start<>(this, run, assignment, whenEnded);
    Relay current = RELAY.get();
    if (current.inCallback && current.next == null) {
      current.next = task;
    } else {
      submit(task);
    }
    return run;
  }

  /**
   * Runs a task on a pool thread. If the system cannot create another thread, the task waits for
   * the next free one.
   */
  private void submit(Runnable task) {
    synchronized (withoutThread) {
      try {
        executor.execute(() -> runAll(task));
        busyThreads++;
      } catch (OutOfMemoryError noThread) {
        if (busyThreads == 0) {
          throw noThread;
        }
        withoutThread.add(task);
        lackedThread = true;
      }
    }
  }

  /** Returns the task that a thread runs next, oldest first, or null if the thread is done. */
  private @Nullable Runnable nextTask(@Nullable Runnable own) {
    synchronized (withoutThread) {
      if (own != null) {
        withoutThread.add(own);
      } else if (withoutThread.isEmpty()) {
        busyThreads--;
      }
      return withoutThread.poll();
    }
  }

  /**
   * Kills all running attempts, and returns true if they ended within the timeout. An interrupt
   * does not shorten the wait.
   */
  protected final boolean end(Duration timeout) {
    executor.shutdown();
    running.forEach(RunningAttempt::kill);
    long startedAt = System.nanoTime();
    boolean interrupted = false;
    while (!executor.isTerminated() && System.nanoTime() - startedAt < timeout.toNanos()) {
      try {
        executor.awaitTermination(
            timeout.toNanos() - (System.nanoTime() - startedAt), TimeUnit.NANOSECONDS);
      } catch (InterruptedException _) {
        interrupted = true;
      }
    }
    if (interrupted) {
      Thread.currentThread().interrupt();
    }
    return executor.isTerminated();
  }

  /** Returns the attempts that have not ended. */
  protected final List<R> running() {
    return List.copyOf(running);
  }

  /** Kills all running attempts and waits until they have ended. */
  @Override
  public void close() {
    end(Duration.ofNanos(Long.MAX_VALUE));
  }

  /**
   * Runs a task on the current thread, followed by any tasks that are started from its completion
   * callback or are waiting for a thread.
   */
  private void runAll(Runnable first) {
    Relay current = RELAY.get();
    Runnable task = first;
    while (task != null) {
      current.next = null;
      task.run();
      Runnable own = current.next;
      task = own != null && !lackedThread ? own : nextTask(own);
    }
  }

  private void execute(R run, Assignment assignment, Consumer<AttemptOutcome> whenEnded) {
    Stopwatch watch = Stopwatch.start();
    logs.began(assignment, watch);
    LeftFiles left = leftFiles;
    if (left != null) {
      left.began(assignment.slot());
    }
    AttemptOutcome outcome = outcomeWithinLimits(run, assignment, watch);
    if (left != null) {
      left.ended(assignment.slot(), outcome, isAhead(assignment.slot()));
    }
    logs.ended(assignment, outcome, run);
    if (outcome.kind() != Kind.DONE && !run.stopRequested() && !run.ranOutOfTime()) {
      outsideSignals.awaitAfterFailure(outcome.exitCode());
    }
    if (outcome.kind() == Kind.DONE && run.warned()) {
      doneAfterWarning.accept(assignment);
    } else if (run.discardedSuccess()) {
      successDiscarded.accept(assignment);
    }
    running.remove(run);
    Relay current = RELAY.get();
    current.inCallback = true;
    try {
      whenEnded.accept(outcome);
    } finally {
      current.inCallback = false;
    }
  }

  private AttemptOutcome outcomeWithinLimits(R run, Assignment assignment, Stopwatch watch) {
    ItemNeeds stated = needs;
    Assignment limited;
    try {
      limited =
          stated == null
              ? assignment
              : assignment.withLimits(stated.limitsOf(assignment.workItem()));
    } catch (GleanerException e) {
      return watch.failed(Kind.FAILED_FOR_GOOD, 1, String.valueOf(e.getMessage()), "");
    }
    return outcome(run, limited, watch);
  }

  private AttemptOutcome outcome(R run, Assignment assignment, Stopwatch watch) {
    try {
      Checkpoints kept = checkpoints;
      AttemptOutcome outcome =
          kept == null
              ? run(run, assignment, watch)
              : kept.run(assignment, run, watch, logs, here -> run(run, here, watch));
      List<Bytes> found = outcome.found();
      if (!found.isEmpty() && refusesFoundItems) {
        return watch
            .rejected(
                outcome,
                Kind.FAILED_FOR_GOOD,
                "it added items, which --refresh cannot keep up to date because they are in no list; list them in an earlier step, or use another --job without --refresh")
            .with(outcome.file().isSent() ? OutputFile.NONE : outcome.file());
      }
      if (found.isEmpty()
          || (found.size() <= MAX_FOUND_ITEMS
              && found.stream().mapToLong(Bytes::size).sum() <= MAX_FOUND_BYTES)) {
        return outcome;
      }
      String error =
          "it added more than %,d items or more than %,d bytes of items, which is the limit for one attempt";
      error = String.format(Locale.ROOT, error, MAX_FOUND_ITEMS, MAX_FOUND_BYTES);
      return watch.rejected(outcome, Kind.FAILED_FOR_GOOD, error);
    } catch (RuntimeException | Error e) {
      LOG.error("{} could not be run", assignment.describe(), e);
      return watch.failed("could not be run: " + e.getMessage());
    }
  }

  /**
   * The task that runs one attempt. It is a record because one is created per item, and code from
   * the C1 compiler creates lambdas slowly.
   */
  private record Start<R extends RunningAttempt>(
      ThreadedHandler<R> handler,
      R attempt,
      Assignment assignment,
      Consumer<AttemptOutcome> whenEnded)
      implements Runnable {
    @Override
    public void run() {
      handler.execute(attempt, assignment, whenEnded);
    }
  }

  /** Passes the next attempt from a completion callback to the thread that has called it. */
  private static final class Relay {
    private boolean inCallback;
    private @Nullable Runnable next;
  }
}
