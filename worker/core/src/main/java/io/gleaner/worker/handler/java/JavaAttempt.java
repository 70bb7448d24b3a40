package io.gleaner.worker.handler.java;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.WorkContext;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * One attempt by a Java handler. Stopping it interrupts its thread only while the thread runs this
 * attempt, never during a later one.
 */
final class JavaAttempt implements RunningAttempt, WorkContext {
  final Assignment assignment;
  private final JavaHandler handler;
  private final List<Bytes> more = new ArrayList<>();
  private @Nullable Thread thread;
  private boolean cancelled;
  private boolean killed;

  /** True if the handler returned before it was cancelled. */
  private volatile boolean finished;

  private volatile boolean discardedSuccess;
  volatile boolean timedOut;
  volatile boolean ended;
  volatile @Nullable Path checkpoint;

  /** What the handler has thrown. Only the attempt's own thread uses it. */
  @Nullable Throwable thrown;

  private volatile boolean warned;
  private volatile boolean warnedOfTimeout;

  JavaAttempt(Assignment assignment, JavaHandler handler) {
    this.assignment = assignment;
    this.handler = handler;
  }

  @Override
  public synchronized void terminate() {
    cancelled |= !finished;
    if (thread != null) {
      thread.interrupt();
    }
  }

  @Override
  public void kill() {
    synchronized (this) {
      cancelled = true;
      terminate();
      if (killed || ended) {
        return;
      }
      killed = true;
    }
    handler.reportAfter(this, "had to stop");
  }

  @Override
  public synchronized boolean stopRequested() {
    return cancelled && !timedOut;
  }

  @Override
  public synchronized void warn() {
    if (!warned && !ended) {
      handler.logs().note(assignment, "was warned");
      warned = true;
    }
  }

  void warnOfTimeout() {
    warnedOfTimeout = true;
    warn();
  }

  @Override
  public boolean ranOutOfTime() {
    return timedOut || warnedOfTimeout;
  }

  /** Marks the attempt as timed out and interrupts it, unless it has already ended. */
  void timeOut(String sentence) {
    synchronized (this) {
      if (ended) {
        return;
      }
      timedOut = true;
      terminate();
    }
    handler.reportAfter(this, sentence);
  }

  /**
   * Binds the attempt to the current thread. Returns false if the attempt was already cancelled and
   * must not start.
   */
  synchronized boolean begin() {
    thread = Thread.currentThread();
    return !cancelled;
  }

  /**
   * Unbinds the current thread and clears its interrupt flag, so that the next attempt on the
   * thread is not affected.
   */
  synchronized void end() {
    thread = null;
    ended = true;
    finished = !cancelled;
    Thread.interrupted();
  }

  /**
   * Returns the success that the handler has reported, or a failure if it had been cancelled by
   * then. Call it after {@link #end}, and before any output is delivered.
   */
  AttemptOutcome confirm(AttemptOutcome success) {
    discardedSuccess = !finished;
    return finished ? success : success.discarded();
  }

  /** Returns where the handler is now, or nothing once it has returned. */
  synchronized List<StackTraceElement> stack() {
    return thread == null ? List.of() : List.of(thread.getStackTrace());
  }

  @Override
  public boolean discardedSuccess() {
    return discardedSuccess;
  }

  @Override
  public String job() {
    return assignment.job();
  }

  @Override
  public long index() {
    return assignment.index();
  }

  @Override
  public int attempt() {
    return assignment.attempt();
  }

  @Override
  public long fencingToken() {
    return assignment.token();
  }

  @Override
  public String worker() {
    return handler.worker();
  }

  @Override
  public synchronized void more(Bytes item) {
    more.add(item);
  }

  @Override
  public synchronized boolean addedItems() {
    return !more.isEmpty();
  }

  /** Returns the items that the handler has added with {@link #more(Bytes)}. */
  synchronized List<Bytes> more() {
    return List.copyOf(more);
  }

  @Override
  public synchronized boolean cancelled() {
    return cancelled;
  }

  @Override
  public Path checkpoint() {
    return Objects.requireNonNullElseGet(checkpoint, WorkContext.super::checkpoint);
  }

  @Override
  public boolean warned() {
    return warned;
  }
}
