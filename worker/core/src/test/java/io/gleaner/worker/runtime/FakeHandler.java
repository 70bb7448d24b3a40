package io.gleaner.worker.runtime;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.RunningAttempt;
import io.gleaner.worker.handler.Stopwatch;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** A handler that does no work. Its attempts end either at once or when the test ends them. */
final class FakeHandler implements Handler {
  private final Predicate<Assignment> atOnce;
  private final Bytes output;
  private final Function<Bytes, List<Bytes>> finds;
  private final List<Attempt> attempts = new CopyOnWriteArrayList<>();

  private final AtomicLong running = new AtomicLong();
  private final AtomicLong mostAtOnce = new AtomicLong();
  private Executor ending = Runnable::run;
  private boolean ignoresStops;

  private FakeHandler(Predicate<Assignment> atOnce) {
    this(atOnce, Bytes.EMPTY, item -> List.of());
  }

  private FakeHandler(
      Predicate<Assignment> atOnce, Bytes output, Function<Bytes, List<Bytes>> finds) {
    this.atOnce = atOnce;
    this.output = output;
    this.finds = finds;
  }

  /** Returns a handler whose attempts succeed at once. */
  static FakeHandler quick() {
    return new FakeHandler(any -> true);
  }

  /** Returns a handler whose attempts succeed at once with this output. */
  static FakeHandler answering(Bytes output) {
    return new FakeHandler(any -> true, output, item -> List.of());
  }

  /** Returns a handler whose attempts succeed at once and find new items. */
  static FakeHandler finding(Function<Bytes, List<Bytes>> others) {
    return new FakeHandler(any -> true, Bytes.EMPTY, others);
  }

  /** Returns a handler whose attempts run until the test or the worker ends them. */
  static FakeHandler patient() {
    return new FakeHandler(any -> false);
  }

  /** Returns a handler whose attempts are done when {@code executor} gets to them. */
  static FakeHandler endedBy(Executor executor) {
    FakeHandler handler = quick();
    handler.ending = executor;
    return handler;
  }

  /** Returns a handler that keeps running this item, and finishes all others at once. */
  static FakeHandler patientWith(long index) {
    return new FakeHandler(assignment -> assignment.index() != index);
  }

  /** Lets attempts go on when they are asked to stop. A kill still ends them. */
  FakeHandler ignoringStops() {
    ignoresStops = true;
    return this;
  }

  @Override
  public RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded) {
    List<Bytes> found = finds.apply(assignment.item());
    Consumer<AttemptOutcome> end =
        outcome -> {
          running.decrementAndGet();
          whenEnded.accept(outcome.finding(found));
        };
    Attempt attempt = new Attempt(assignment, output, ignoresStops, end);
    mostAtOnce.accumulateAndGet(running.incrementAndGet(), Math::max);
    attempts.add(attempt);
    if (atOnce.test(assignment)) {
      ending.execute(attempt::done);
    }
    return attempt;
  }

  @Override
  public void close() {
    attempts.forEach(Attempt::kill);
  }

  /** Returns all attempts in the order of their starts. */
  List<Attempt> attempts() {
    return attempts;
  }

  /** Returns the largest number of attempts that have run at the same time. */
  long mostAtOnce() {
    return mostAtOnce.get();
  }

  /** Returns the attempts of one item in the order of their starts. */
  List<Attempt> attemptsOf(long index) {
    return attempts.stream().filter(each -> each.assignment.index() == index).toList();
  }

  /** An attempt, which can end only once. */
  static final class Attempt implements RunningAttempt {
    private final Assignment assignment;
    private final Bytes output;
    private final boolean ignoresStops;
    private final Consumer<AttemptOutcome> whenEnded;
    private final Stopwatch watch = Stopwatch.start();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicBoolean stopped = new AtomicBoolean();

    private Attempt(
        Assignment assignment,
        Bytes output,
        boolean ignoresStops,
        Consumer<AttemptOutcome> whenEnded) {
      this.ignoresStops = ignoresStops;
      this.assignment = assignment;
      this.output = output;
      this.whenEnded = whenEnded;
    }

    Assignment assignment() {
      return assignment;
    }

    /** Returns true if the worker has stopped this attempt. */
    boolean stopped() {
      return stopped.get();
    }

    void done() {
      end(AttemptOutcome.Kind.DONE, "");
    }

    void failed() {
      end(AttemptOutcome.Kind.FAILED, "failed on purpose");
    }

    @Override
    public void terminate() {
      stopped.set(true);
      if (!ignoresStops) {
        end(AttemptOutcome.Kind.FAILED, "terminated");
      }
    }

    @Override
    public void kill() {
      stopped.set(true);
      end(AttemptOutcome.Kind.FAILED, "killed");
    }

    private void end(AttemptOutcome.Kind kind, String error) {
      if (ended.compareAndSet(false, true)) {
        int exitCode = kind == AttemptOutcome.Kind.DONE ? 0 : 1;
        whenEnded.accept(watch.outcome(kind, exitCode, output, error, ""));
      }
    }
  }
}
