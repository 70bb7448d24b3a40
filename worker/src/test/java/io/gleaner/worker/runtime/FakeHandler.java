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
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** A handler that does nothing, at once or until it is told to end. */
final class FakeHandler implements Handler {
  private final Predicate<Assignment> atOnce;
  private final Bytes output;
  private final Function<Bytes, List<Bytes>> finds;
  private final List<Attempt> attempts = new CopyOnWriteArrayList<>();

  private Executor ending = Runnable::run;

  private FakeHandler(Predicate<Assignment> atOnce) {
    this(atOnce, Bytes.EMPTY, item -> List.of());
  }

  private FakeHandler(
      Predicate<Assignment> atOnce, Bytes output, Function<Bytes, List<Bytes>> finds) {
    this.atOnce = atOnce;
    this.output = output;
    this.finds = finds;
  }

  /** Every attempt is done when it has hardly begun. */
  static FakeHandler quick() {
    return new FakeHandler(any -> true);
  }

  /** The same, with this output for each item. */
  static FakeHandler answering(Bytes output) {
    return new FakeHandler(any -> true, output, item -> List.of());
  }

  /** The same, and each item finds others. */
  static FakeHandler finding(Function<Bytes, List<Bytes>> others) {
    return new FakeHandler(any -> true, Bytes.EMPTY, others);
  }

  /** An attempt goes on until the test, or the worker, ends it. */
  static FakeHandler patient() {
    return new FakeHandler(any -> false);
  }

  /** Returns a handler whose attempts are done when {@code executor} gets to them. */
  static FakeHandler endedBy(Executor executor) {
    FakeHandler handler = quick();
    handler.ending = executor;
    return handler;
  }

  /** Patient with one item, quick with all others. */
  static FakeHandler patientWith(long index) {
    return new FakeHandler(assignment -> assignment.index() != index);
  }

  @Override
  public RunningAttempt start(Assignment assignment, Consumer<AttemptOutcome> whenEnded) {
    List<Bytes> found = finds.apply(assignment.item());
    Attempt attempt =
        new Attempt(assignment, output, outcome -> whenEnded.accept(outcome.finding(found)));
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

  /** All that were started, in that order. */
  List<Attempt> attempts() {
    return attempts;
  }

  /** The attempts of one item, in that order. */
  List<Attempt> attemptsOf(long index) {
    return attempts.stream().filter(each -> each.assignment.index() == index).toList();
  }

  /** One attempt; it ends once. */
  static final class Attempt implements RunningAttempt {
    private final Assignment assignment;
    private final Bytes output;
    private final Consumer<AttemptOutcome> whenEnded;
    private final Stopwatch watch = Stopwatch.start();
    private final AtomicBoolean ended = new AtomicBoolean();
    private final AtomicBoolean stopped = new AtomicBoolean();

    private Attempt(Assignment assignment, Bytes output, Consumer<AttemptOutcome> whenEnded) {
      this.assignment = assignment;
      this.output = output;
      this.whenEnded = whenEnded;
    }

    Assignment assignment() {
      return assignment;
    }

    /** Whether the worker stopped it. */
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
      end(AttemptOutcome.Kind.FAILED, "terminated");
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
