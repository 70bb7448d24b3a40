package io.gleaner.worker.hosted;

import io.gleaner.failure.JobGoneException;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.HeapWatch;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.notation.JobName;
import io.gleaner.worker.runtime.IsolationGate;
import io.gleaner.worker.runtime.SlotUse;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.Staying;
import io.gleaner.worker.setup.WorkerIdentity;
import java.io.PrintStream;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One turn at a submitted Job: an ordinary worker on another thread, whose number of slots can
 * change. When it has none left, it lets its running items finish and leaves the Job. This class is
 * thread-safe.
 */
final class Turn {
  private final Hosting hosting;
  private final WorkerIdentity who;
  private final ThreadWorker threadWorker;
  private final CompletableFuture<@Nullable Void> ended = new CompletableFuture<>();
  private final HeapWatch heap = new HeapWatch();

  /** The thread of the turn, which is borrowed, and so may be interrupted only during the turn. */
  private @Nullable Thread thread;

  private boolean interrupted;
  private volatile @Nullable Throwable failure;
  private @Nullable Worker worker;
  private @Nullable RedisLedger ledger;
  private @Nullable IsolationGate gate;
  private boolean abandoned;
  private int slots;

  Turn(Hosting hosting, JobName job, String uid, int slots) {
    this.hosting = hosting;
    this.who = hosting.identity(job, uid);
    this.threadWorker = new ThreadWorker(hosting.run(who, slots));
    this.slots = slots;
  }

  void start() {
    DaemonThreads.supervised(
            this::abort,
            () ->
                DaemonThreads.executor(
                    "gleaner-worker-" + who.job(), Thread.currentThread().getContextClassLoader()))
        .execute(this::work);
  }

  String workerId() {
    return who.id();
  }

  /** Completes once the worker has closed everything. */
  CompletableFuture<?> ended() {
    return ended;
  }

  /** Returns why the worker could not go on, or null. */
  @Nullable Throwable failure() {
    return failure;
  }

  /** Returns true if the worker may be waiting for something that a full heap has lost. */
  boolean hasSeenFullHeap() {
    return heap.hasBeenFull();
  }

  /** Returns how many slots are taken by threads that were told to stop, and go on. */
  synchronized int stuckSlots() {
    return worker == null ? 0 : worker.handler().stuckCount();
  }

  /** Describes the attempts in the {@link #stuckSlots}. */
  synchronized List<String> stuckAttempts() {
    return worker == null ? List.of() : worker.handler().stuckAttempts();
  }

  /** Returns the worker's {@link IsolationGate#request}. */
  synchronized long isolationRequest() {
    return gate == null ? 0 : gate.request();
  }

  /** Answers an {@link #isolationRequest}, because no other turn runs an item. */
  synchronized void allowIsolation(long request) {
    Objects.requireNonNull(gate).open(request);
  }

  /** Returns the number of slots that this turn was last given. */
  synchronized int slots() {
    return slots;
  }

  synchronized SlotUse use() {
    return worker == null ? new SlotUse(slots, 0, 0) : worker.slotUse();
  }

  /** Returns whether the worker is connected to the Job's queue, so that it could run items. */
  synchronized boolean isConsuming() {
    return worker != null && worker.isConsuming();
  }

  /**
   * Changes the number of slots, unless the worker is still connecting. The caller must wait until
   * {@link #use} shows one change before it makes the next.
   */
  synchronized boolean resize(int wanted) {
    if (worker != null) {
      worker.resize(wanted);
      slots = wanted;
    }
    return worker != null;
  }

  /** Ends the turn if the worker is still connecting, and so holds nothing. */
  synchronized void abandonIfConnecting() {
    if (worker == null && !abandoned) {
      abandoned = true;
      interrupt();
    }
  }

  /** Stops the worker as SIGTERM does. */
  void stop() {
    abandonIfConnecting();
    threadWorker.stop(hosting.handling().drain().toMillis());
  }

  synchronized void interrupt() {
    interrupted = true;
    if (thread != null) {
      thread.interrupt();
    }
  }

  private synchronized void runOn(@Nullable Thread current) {
    thread = current;
    if (interrupted) {
      interrupt();
    }
  }

  /** Ends the turn, because one of its threads has failed. It works with a full heap. */
  private void abort(Throwable error) {
    failure = error;
    interrupt();
  }

  private void work() {
    try {
      runOn(Thread.currentThread());
      serve();
    } catch (Throwable e) {
      failure = failure == null ? e : failure;
    }
    try {
      if (hasSeenFullHeap()) {
        closeAgain();
      }
    } finally {
      runOn(null);
      ended.complete(null);
    }
  }

  private void serve() {
    Notices notices = Notices.to(it -> hosting.notices().say("Job " + who.job() + ": " + it));
    try (PrintStream err = NoticeStream.to(notices)) {
      threadWorker.run(Staying.endlessWait(notices), err, this::adopt);
    } catch (InterruptedException | CancellationException | JobGoneException _) {
      // The turn is over, and nothing is wrong with the Job.
    } catch (RuntimeException e) {
      // The waits for servers answer an interrupt with their last error.
      if (!Thread.interrupted()) {
        throw e;
      }
    }
  }

  /** Closes what a full heap may have left open, because a consumer would keep its items. */
  private void closeAgain() {
    Worker left;
    RedisLedger connected;
    synchronized (this) {
      left = worker;
      connected = ledger;
    }
    while (left != null) {
      HeapWatch.awaitRoom();
      try (connected) {
        left.handler().close();
        left.disconnect();
        return;
      } catch (OutOfMemoryError _) {
        // The heap is full again.
      }
    }
  }

  private synchronized void adopt(Worker ready, RedisLedger connected) {
    if (abandoned) {
      throw new CancellationException();
    }
    ready.logAsTurn();
    ready.tell(hosting.listeners().apply(who.job()));
    gate = hosting.handling().concurrency() > 1 ? ready.shareProcess() : null;
    ledger = connected;
    worker = ready;
  }
}
