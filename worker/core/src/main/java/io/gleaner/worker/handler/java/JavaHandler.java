package io.gleaner.worker.handler.java;

import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.resources.ControlGroups;
import io.gleaner.retry.FailureAction;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptFailure;
import io.gleaner.worker.handler.BorrowedThreads;
import io.gleaner.worker.handler.FailedItem;
import io.gleaner.worker.handler.InputSupply;
import io.gleaner.worker.handler.PrintedStderr;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.SubmittedJob;
import io.gleaner.worker.handler.ThreadedHandler;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.resources.Allocation;
import io.gleaner.worker.resources.Allocator;
import io.gleaner.worker.scratch.LeftFiles;
import java.io.PrintStream;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the user's {@link WorkHandler} on a pool of threads. A thread cannot be killed, so a handler
 * that ignores an interrupt is reported to a callback, and counts as stuck until it returns.
 */
public final class JavaHandler extends ThreadedHandler<JavaAttempt> {
  private static final Logger LOG = LoggerFactory.getLogger(JavaHandler.class);

  private final ExecSettings settings;
  private final Consumer<String> unstoppable;
  private final Code code;
  private final @Nullable InputSupply inputs;
  private final ScheduledExecutorService timer = DaemonThreads.timer("handler-timer");
  private final boolean ownsTimer = !DaemonThreads.areReused();
  private final LongSupplier pausedNanos;
  private final Map<JavaAttempt, String> stuck = new ConcurrentHashMap<>();
  private final AtomicBoolean closed = new AtomicBoolean();
  private Function<SubmittedJob, WorkHandler> forSubmitted;
  private volatile @Nullable WorkHandler ofSubmittedJob;
  private volatile @Nullable Allocator allocator;
  private volatile ExceptionRules rules =
      new ExceptionRules(FailurePolicy.NONE, List.of(), /* keepsPauses= */ false);
  private volatile BiConsumer<Assignment, String> failures = (attempt, reason) -> {};

  /**
   * The user's code.
   *
   * @param loader the context class loader of its threads
   * @param owned whether Gleaner has created the handler, and so closes it
   */
  private record Code(WorkHandler handler, @Nullable ClassLoader loader, boolean owned) {}

  private JavaHandler(
      ExecSettings settings,
      Consumer<String> unstoppable,
      Code code,
      @Nullable InputSupply inputs,
      LongSupplier pausedNanos) {
    super(threadsFor(code));
    this.settings = settings;
    this.unstoppable = unstoppable;
    this.code = code;
    this.forSubmitted = job -> code.handler();
    this.inputs = inputs;
    this.pausedNanos = pausedNanos;
  }

  private static ExecutorService threadsFor(Code code) {
    if (DaemonThreads.areReused()) {
      return new BorrowedThreads(DaemonThreads.executor("handler", code.loader()));
    }
    return ownThreads(
        "handler",
        DaemonThreads.supervision()
            .andThen(thread -> {
              // A handler that never returns must not prevent the worker from exiting.
              thread.setDaemon(true);
              thread.setContextClassLoader(code.loader());
            }));
  }

  /**
   * Runs a handler that Gleaner has loaded, and closes it in the end.
   *
   * @param unstoppable receives a message for the user when a handler ignores an interrupt; it must
   *     not block, and must halt the process before the item's lease expires
   * @param inputs fetches each item's files, or is null if none are sent to this worker
   * @param pausedNanos gives the time for which the worker has been paused, which no timeout counts
   */
  public static JavaHandler owning(
      WorkHandler handler,
      ClassLoader loader,
      ExecSettings settings,
      Consumer<String> unstoppable,
      @Nullable InputSupply inputs,
      LongSupplier pausedNanos) {
    Code code = new Code(handler, loader, /* owned= */ true);
    return new JavaHandler(settings, unstoppable, code, inputs, pausedNanos);
  }

  /**
   * Runs a handler that belongs to the program around the worker. Its failures go to that program's
   * log, and the MDC names its item.
   *
   * @param unstoppable receives a message with a stack trace when the handler ignores an interrupt
   */
  public static JavaHandler hosting(
      WorkHandler handler,
      @Nullable ClassLoader loader,
      ExecSettings settings,
      Consumer<String> unstoppable) {
    Code code = new Code(handler, loader, /* owned= */ false);
    return new JavaHandler(settings, unstoppable, code, null, () -> 0);
  }

  /** Makes a submitted Job's items go to the handler that this function returns for it. */
  public JavaHandler adaptedBy(Function<SubmittedJob, WorkHandler> adapter) {
    forSubmitted = adapter;
    return this;
  }

  @Override
  public void serve(SubmittedJob job) {
    WorkHandler adapted = forSubmitted.apply(job);
    ofSubmittedJob =
        (context, item) -> {
          adapted.handle(context, item);
          return Bytes.EMPTY;
        };
  }

  /** Reports the reason of each failed attempt that the worker has not stopped. */
  public JavaHandler reportingTo(BiConsumer<Assignment, String> listener) {
    failures = listener;
    return this;
  }

  @Override
  public void acceptExitCodes(FailurePolicy given) {
    rules = rules.withJob(given);
  }

  @Override
  public void keepPauses() {
    rules = rules.keepingPauses();
  }

  /** Makes exceptions of these types pause the Job. Call it before the worker starts. */
  public JavaHandler waitingOn(List<Class<? extends Throwable>> types) {
    rules = new ExceptionRules(rules.job(), types, rules.keepsPauses());
    return this;
  }

  @Override
  public List<String> stuckAttempts() {
    stuck.keySet().removeIf(run -> run.ended);
    return stuck.entrySet().stream()
        .map(entry ->
            "%s. Its thread is %s"
                .formatted(
                    entry.getValue(),
                    HandlerTrace.inOneLine(entry.getKey().stack(), handlerClass())))
        .sorted()
        .toList();
  }

  @Override
  public int stuckCount() {
    return (int) stuck.keySet().stream().filter(run -> !run.ended).count();
  }

  /** Returns true once {@link #close} has been called and no attempt is left. */
  public boolean isClosed() {
    return closed.get() && running().isEmpty();
  }

  private Class<?> handlerClass() {
    return code.handler().getClass();
  }

  /**
   * Makes the handler print its failures. If its items have sizes, each waits until the other
   * workers of this machine leave room for it.
   */
  public JavaHandler equipped(HandlerSettings handling, PrintStream err) {
    if (handling.hasItemSizes()) {
      allocator = new Allocator(handling.setup(), System.getenv(), ControlGroups.OWN);
    }
    return reportingTo(new PrintedStderr(err)::line);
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
   * Interrupts the running attempts and waits for them, and then closes a handler that Gleaner has
   * created. Each step gets about the grace period, unless the handler belongs to the caller.
   */
  @Override
  public void close() {
    if (closed.getAndSet(true)) {
      // A full heap may have cut the first call short.
      running().forEach(JavaAttempt::terminate);
      return;
    }
    Duration limit = code.owned() ? settings.grace().plusSeconds(1) : Duration.ofSeconds(1);
    if (end(limit)) {
      closeTimer();
      if (code.owned() && code.handler() instanceof AutoCloseable) {
        closeHandler(limit);
      }
    } else if (!code.owned()) {
      closeTimer();
      running().forEach(run -> report(run, "had to stop"));
    }
  }

  private void closeTimer() {
    if (ownsTimer) {
      timer.shutdownNow();
    }
  }

  /** Closes a handler that is {@link AutoCloseable}, and only warns if that fails. */
  public static void closeIfPossible(WorkHandler handler) {
    if (handler instanceof AutoCloseable closeable) {
      try {
        closeable.close();
      } catch (Throwable e) {
        // User code may throw anything, and the results of its items are already recorded.
        LOG.warn("closing the handler {} has failed: {}", handler.name(), e.toString());
      }
    }
  }

  private void closeHandler(Duration limit) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    DaemonThreads.start(
        "handler-close",
        () -> {
          Thread.currentThread().setContextClassLoader(code.loader());
          closeIfPossible(code.handler());
          done.complete(true);
        });
    if (!done.completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS).join()) {
      LOG.warn(
          "the handler's close() has not returned within {} s. To wait longer, raise --grace.",
          limit.toSeconds());
    }
  }

  @Override
  protected AttemptOutcome run(JavaAttempt run, Assignment assignment, Stopwatch watch) {
    try (ItemContext context = code.owned() ? null : ItemContext.open(assignment)) {
      AttemptOutcome outcome = runWithRoom(run, assignment, watch);
      if (outcome.kind() != Kind.DONE && !run.stopRequested()) {
        failures.accept(assignment, outcome.error());
        if (!code.owned() && !asksToWait(outcome)) {
          // A logger would print the whole of a message that has been cut.
          boolean wasCut = outcome.error().length() >= Stopwatch.MAX_ERROR_LENGTH - 1;
          FailureLog.SHARED.attemptFailed(assignment, outcome.error(), wasCut ? null : run.thrown);
        }
      }
      return outcome;
    }
  }

  private boolean asksToWait(AttemptOutcome outcome) {
    return outcome.kind() == Kind.IGNORED
        || (outcome.kind() == Kind.FAILED
            && rules.job().of(outcome.exitCode()) == FailureAction.WAIT);
  }

  @Override
  public void itemFailed(FailedItem failed) {
    if (!code.owned()) {
      FailureLog.SHARED.itemFailed(failed);
    }
  }

  private AttemptOutcome runWithRoom(JavaAttempt run, Assignment assignment, Stopwatch watch) {
    Allocator machine = allocator;
    if (machine == null) {
      return runWithInput(run, assignment, watch);
    }
    long waitingSince = System.nanoTime();
    try (Allocation room = assignment.allocateFrom(machine, run::cancelled)) {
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
        result =
            Objects.requireNonNullElse(ofSubmittedJob, code.handler())
                .handle(run, assignment.item());
      }
    } catch (Throwable e) {
      // User code may throw anything, including an Error, and that must not end the worker.
      thrown = e;
      run.thrown = e;
    } finally {
      run.end();
    }
    if (!began) {
      return failed(watch, Kind.FAILED, "stopped before it was started", null);
    }
    if (run.timedOut) {
      return failed(watch, Kind.FAILED, settings.forItem(assignment).timedOut(), thrown);
    }
    if (thrown instanceof AttemptFailure failure
        && rules.job().of(failure.exitCode()) == FailureAction.SUCCEED) {
      return run.confirm(watch.outcome(Kind.DONE, 0, Bytes.EMPTY, "", "").finding(run.more()));
    }
    if (thrown != null) {
      return failed(watch, thrown);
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
    String trace = thrown == null ? "" : HandlerTrace.format(thrown, handlerClass());
    return watch.failed(kind, 1, sentence, trace);
  }

  private AttemptOutcome failed(Stopwatch watch, Throwable thrown) {
    ExceptionRules.Failure failure = rules.of(thrown);
    String trace = HandlerTrace.format(thrown, handlerClass());
    return watch
        .failed(failure.kind(), failure.exitCode(), failure.error(), trace)
        .pausing(failure.pauseMillis());
  }

  String worker() {
    return settings.worker();
  }

  void reportAfter(JavaAttempt run, String reason) {
    var _ =
        timer.schedule(() -> report(run, reason), settings.grace().toNanos(), TimeUnit.NANOSECONDS);
  }

  private void report(JavaAttempt run, String reason) {
    String sentence =
        run.assignment.describe() + " " + reason + ", but its handler ignores being interrupted";
    if (run.ended || stuck.putIfAbsent(run, sentence) != null) {
      return;
    }
    try {
      unstoppable.accept(code.owned() ? sentence : sentence + HandlerTrace.inLines(run.stack()));
    } catch (RuntimeException e) {
      LOG.error("{}, and that could not be reported", sentence, e);
    }
  }
}
