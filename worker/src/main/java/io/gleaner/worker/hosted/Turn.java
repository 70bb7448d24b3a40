package io.gleaner.worker.hosted;

import io.gleaner.failure.ExitCode;
import io.gleaner.failure.JobGoneException;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.notation.JobName;
import io.gleaner.worker.runtime.SlotUse;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.Staying;
import io.gleaner.worker.setup.WorkerIdentity;
import java.io.PrintStream;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One turn at a submitted Job: an ordinary worker on a thread of its own, whose number of slots can
 * change. When it has none left, it lets its running items finish and leaves the Job. This class is
 * thread-safe.
 */
final class Turn {
  private final Hosting hosting;
  private final WorkerIdentity who;
  private final ThreadWorker threadWorker;
  private final CompletableFuture<ExitCode> ended = new CompletableFuture<>();
  private final Thread thread;
  private volatile @Nullable Throwable failure;
  private @Nullable Worker worker;
  private boolean abandoned;
  private int slots;

  Turn(Hosting hosting, JobName job, String uid, int slots) {
    this.hosting = hosting;
    this.who = hosting.identity(job, uid);
    this.threadWorker = new ThreadWorker(hosting.run(who, slots));
    this.slots = slots;
    this.thread =
        DaemonThreads.supervised(
            this::abort, () -> DaemonThreads.named("gleaner-worker-" + job).newThread(this::work));
  }

  void start() {
    thread.start();
  }

  String workerId() {
    return who.id();
  }

  /** Completes once the worker has closed everything. It fails if the worker could not go on. */
  CompletableFuture<ExitCode> ended() {
    return ended;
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
      slots = wanted;
      worker.resize(wanted);
    }
    return worker != null;
  }

  /** Ends the turn if the worker is still connecting, and so holds nothing. */
  synchronized void abandonIfConnecting() {
    if (worker == null && !abandoned) {
      abandoned = true;
      thread.interrupt();
    }
  }

  /** Stops the worker as SIGTERM does. */
  void stop() {
    abandonIfConnecting();
    var _ = threadWorker.stop(hosting.handling().drain().toMillis());
  }

  void interrupt() {
    thread.interrupt();
  }

  /** Ends the turn, because one of its threads has failed. */
  private void abort(Throwable error) {
    failure = error;
    if (Thread.currentThread() == thread) {
      ended.completeExceptionally(error);
    }
    interrupt();
  }

  private void work() {
    Notices notices = Notices.to(it -> hosting.notices().say("Job " + who.job() + ": " + it));
    try (PrintStream err = NoticeStream.to(notices)) {
      ended.complete(
          threadWorker.run(Staying.endlessWait(notices), err, (ready, ledger) -> adopt(ready)));
    } catch (InterruptedException | CancellationException | JobGoneException e) {
      end(null);
    } catch (RuntimeException e) {
      // The waits for servers answer an interrupt with their last error.
      end(Thread.interrupted() ? null : e);
    }
  }

  private void end(@Nullable Throwable error) {
    Throwable cause = failure != null ? failure : error;
    if (cause == null) {
      ended.complete(ExitCode.STOPPED);
    } else {
      ended.completeExceptionally(cause);
    }
  }

  private synchronized void adopt(Worker ready) {
    if (abandoned) {
      throw new CancellationException();
    }
    ready.leaveQuietly();
    ready.tell(hosting.listeners().apply(who.job()));
    worker = ready;
  }
}
