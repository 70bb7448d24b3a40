package io.gleaner.worker.handler.java;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.process.DaemonThreads;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.PermanentFailure;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.ThreadedHandler;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.handler.exec.ExecSettings;
import io.gleaner.worker.resources.Allocation;
import io.gleaner.worker.resources.Allocator;
import io.gleaner.worker.scratch.LeftFiles;
import io.gleaner.worker.transfer.InputFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the user's {@link WorkHandler} on a pool of threads. A thread cannot be killed, so a handler
 * that ignores an interrupt is reported to a callback, which must halt the worker.
 */
public final class JavaHandler extends ThreadedHandler<JavaAttempt> {
  private static final Logger LOG = LoggerFactory.getLogger(JavaHandler.class);

  private final ExecSettings settings;
  private final Consumer<String> unstoppable;
  private final HandlerClassPath classPath;
  private final WorkHandler handler;
  private final @Nullable InputFiles inputs;
  private final ScheduledThreadPoolExecutor timer;
  private final LongSupplier pausedNanos;
  private volatile @Nullable Allocator allocator;

  private JavaHandler(
      ExecSettings settings,
      Consumer<String> unstoppable,
      HandlerClassPath classPath,
      WorkHandler handler,
      @Nullable InputFiles inputs,
      LongSupplier pausedNanos) {
    super(
        "handler",
        thread -> {
          // A handler that never returns must not prevent the worker from exiting.
          thread.setDaemon(true);
          thread.setContextClassLoader(classPath.loader());
        });
    this.settings = settings;
    this.unstoppable = unstoppable;
    this.classPath = classPath;
    this.handler = handler;
    this.inputs = inputs;
    this.pausedNanos = pausedNanos;
    this.timer = new ScheduledThreadPoolExecutor(1, DaemonThreads.named("handler-timer"));
    timer.setRemoveOnCancelPolicy(true);
  }

  /**
   * Loads a handler from jars and class directories.
   *
   * @param name the handler's name, or null if the class path contains only one
   * @param unstoppable receives a message for the user when a handler ignores an interrupt; it must
   *     not block, and must halt the process before the item's lease expires
   * @param inputs fetches each item's files, or is null if none are sent to this worker
   * @param pausedNanos gives the time for which the worker has been paused, which no timeout counts
   * @throws io.gleaner.failure.GleanerException a configuration error if the handler cannot be
   *     found or loaded
   */
  public static JavaHandler load(
      List<Path> entries,
      @Nullable String name,
      ExecSettings settings,
      Consumer<String> unstoppable,
      @Nullable InputFiles inputs,
      LongSupplier pausedNanos) {
    HandlerClassPath classPath = HandlerClassPath.open(entries);
    try {
      return new JavaHandler(
          settings, unstoppable, classPath, classPath.find(name), inputs, pausedNanos);
    } catch (RuntimeException e) {
      classPath.close();
      throw e;
    }
  }

  /**
   * Makes each item wait until the other workers of this machine leave room for it. The handler
   * closes the allocator.
   */
  public JavaHandler sharing(Allocator machine) {
    allocator = machine;
    return this;
  }

  @Override
  protected JavaAttempt attempt(Assignment assignment) {
    return new JavaAttempt(assignment, this);
  }

  @Override
  public void reportTo(LeftFiles left) {
    super.reportTo(left);
    if (inputs != null) {
      inputs.reportTo(left);
    }
  }

  /**
   * Interrupts the running attempts and waits for them, for about the grace period. An attempt that
   * ignores the interrupt is reported as unstoppable.
   */
  @Override
  public void close() {
    if (end(settings.grace().plusSeconds(1))) {
      timer.shutdownNow();
      classPath.close();
    }
    Allocator machine = allocator;
    if (machine != null) {
      machine.close();
    }
  }

  @Override
  protected AttemptOutcome run(JavaAttempt run, Assignment assignment, Stopwatch watch) {
    Allocator machine = allocator;
    if (machine == null) {
      return runWithInput(run, assignment, watch);
    }
    long waitingSince = System.nanoTime();
    try (Allocation room = machine.allocate(assignment, run::cancelled)) {
      return room == null || !turns().awaitSince(waitingSince, run::cancelled)
          ? watch.failed("stopped before it was started")
          : runWithInput(run, assignment, Stopwatch.start());
    }
  }

  private AttemptOutcome runWithInput(JavaAttempt run, Assignment assignment, Stopwatch watch) {
    run.checkpoint = assignment.checkpoint();
    return inputs == null
        ? runInTime(run, assignment, watch)
        : inputs.run(assignment, watch, run::cancelled, here -> runInTime(run, here, watch));
  }

  private AttemptOutcome runInTime(JavaAttempt run, Assignment assignment, Stopwatch watch) {
    ExecSettings own = settings.forItem(assignment);
    try (Alarm timeout =
            Alarm.set(timer, pausedNanos, own.timeout(), () -> run.timeOut(own.timedOut()));
        Alarm warning = Alarm.set(timer, pausedNanos, own.untilWarning(), run::warnOfTimeout)) {
      return call(run, assignment, watch);
    } catch (Throwable e) {
      // The exception's own getMessage() or toString() is user code too, and may throw.
      return failed(watch, Kind.FAILED, "the handler threw " + e.getClass().getName(), null);
    }
  }

  /** Calls the user's handler and converts its result or exception into an outcome. */
  private AttemptOutcome call(JavaAttempt run, Assignment assignment, Stopwatch watch) {
    Bytes result = null;
    Throwable thrown = null;
    boolean began = run.begin();
    try {
      if (began) {
        result = handler.handle(run, assignment.item());
      }
    } catch (Throwable e) {
      // User code may throw anything, including an Error, and that must not end the worker.
      thrown = e;
    } finally {
      run.end();
    }
    if (!began) {
      return failed(watch, Kind.FAILED, "stopped before it was started", null);
    }
    if (run.timedOut) {
      return failed(watch, Kind.FAILED, settings.forItem(assignment).timedOut(), thrown);
    }
    if (thrown instanceof PermanentFailure) {
      String message = Objects.requireNonNullElse(thrown.getMessage(), "failed for good");
      return failed(watch, Kind.FAILED_FOR_GOOD, message, thrown);
    }
    if (thrown != null) {
      return failed(watch, Kind.FAILED, "the handler threw " + thrown, thrown);
    }
    if (result == null) {
      return failed(watch, Kind.FAILED, "the handler returned null instead of a result", null);
    }
    AttemptOutcome ran =
        run.confirm(watch.outcome(Kind.DONE, 0, result, "", "").finding(run.more()));
    return settings.outputs().isTrivial(ran.output())
        ? ran
        : settings.outputs().deliver(ran, run.assignment, watch, run::cancelled);
  }

  private AttemptOutcome failed(
      Stopwatch watch, Kind kind, String sentence, @Nullable Throwable thrown) {
    String trace = thrown == null ? "" : HandlerTrace.format(thrown, handler.getClass());
    return watch.failed(kind, 1, sentence, trace);
  }

  String worker() {
    return settings.worker();
  }

  void reportAfter(JavaAttempt run, String reason) {
    Future<?> unused =
        timer.schedule(() -> report(run, reason), settings.grace().toNanos(), TimeUnit.NANOSECONDS);
  }

  private void report(JavaAttempt run, String reason) {
    if (run.ended) {
      return;
    }
    String sentence =
        run.assignment.describe() + " " + reason + ", but its handler ignores being interrupted";
    try {
      unstoppable.accept(sentence);
    } catch (RuntimeException e) {
      LOG.error("{}, and that could not be reported", sentence, e);
    }
  }
}
