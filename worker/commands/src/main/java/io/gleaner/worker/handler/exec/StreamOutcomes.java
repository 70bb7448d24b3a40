package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.ResourceUsage;
import io.gleaner.worker.handler.memory.WatchedAllocation.MemoryFailure;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.SpawnException;
import org.jspecify.annotations.Nullable;

/**
 * Decides what a stream handler's replies and exits mean: an item's outcome, or a defect of the
 * program. Thread-safe.
 */
final class StreamOutcomes {
  private static final int MAX_QUOTE_LENGTH = 300;

  /**
   * How often a program that exits without reading is started before it counts as broken. A single
   * start may fail by chance.
   */
  private static final int MAX_STARTS = 3;

  private final StreamProgram command;
  private final ExecSettings settings;
  private final Tracebacks tracebacks = new Tracebacks();
  private volatile boolean everReplied;
  private volatile @Nullable String defect;

  StreamOutcomes(StreamProgram command, ExecSettings settings) {
    this.command = command;
    this.settings = settings;
  }

  /** Returns why no item can run, or null if nothing has shown that. */
  @Nullable String defect() {
    return defect;
  }

  /** Returns whether an attempt must not be given to a program any more. */
  boolean prevents(StreamAttempt attempt) {
    return attempt.run().stopRequested() || defect != null;
  }

  /** Logs a reply's traceback, and notes what the reply says about the program. */
  void observe(StreamReply reply, StreamAttempt attempt) {
    tracebacks.write(reply.traceback(), attempt.errors());
    String startError = reply.startError();
    if (startError != null && !everReplied) {
      defect = cannotStart(startError);
    } else if (reply.lack() != null) {
      defect = reply.lack();
    } else if (reply.hasLine()) {
      everReplied = true;
    }
  }

  /** Returns the outcome for a program that could not be executed. */
  AttemptOutcome ofFailedStart(SpawnException cause, StreamAttempt attempt) {
    return attempt.failed(
        cause.exitCode(),
        "the program " + command.name() + " could not be started: " + cause.getMessage());
  }

  /**
   * Returns the outcome of an attempt whose program has ended without a reply, or null if another
   * process should try.
   *
   * @param starts how many processes the attempt has had
   */
  @Nullable AttemptOutcome ofExit(
      StreamChild child, ExitStatus status, StreamAttempt attempt, int starts) {
    if (child.program.process.killedBeforeExec(status)) {
      return null;
    }
    boolean signalled = child.timedOut || attempt.run().stopRequested();
    MemoryFailure memory = child.allocation.memoryFailure(status.exitCode(), signalled);
    if (memory != null) {
      attempt.errors().failed(memory.error());
      return attempt
          .watch()
          .failed(memory.kind(), memory.exitCode(), memory.error(), attempt.errors().tail())
          .using(peakOf(child));
    }
    // An import can crash Python with a signal that nobody else has sent.
    boolean crashed =
        command.isRunner() && status.signal() != Child.KILL && status.signal() != Child.TERM;
    boolean endedByItself = (status.signal() == 0 || crashed) && !signalled;
    // The program counts as broken only if it has never replied. Otherwise this is an ordinary
    // failed attempt.
    if (child.readNothing && endedByItself && !everReplied) {
      if (starts < MAX_STARTS) {
        return null;
      }
      defect = readsNothing(status, attempt.errors().tail());
    }
    String ending =
        command.isRunner() ? "its Python process died: " : "its program ended without an answer: ";
    String error =
        child.timedOut ? settings.forItem(attempt.assignment()).timedOut() : ending + status.text();
    // Exiting without a reply is a failure, even with exit code 0.
    return attempt.failed(Math.max(1, status.exitCode()), error);
  }

  private String readsNothing(ExitStatus status, String errorTail) {
    String line = String.join(" ", command.words().stream().map(Bytes::text).toList());
    String program =
        command.isRunner()
            ? "Python"
            : "The stream handler (" + OneLine.of(line, MAX_QUOTE_LENGTH) + ")";
    String lastLine = OneLine.last(errorTail, MAX_QUOTE_LENGTH);
    return "%s ended before it had read an item: %s%s. Fix the program and run it again."
        .formatted(
            program,
            status.text(),
            lastLine.isEmpty() ? "" : "; its last error line was: " + lastLine);
  }

  /** Begins with the exception, because backends quote only the first line of a worker's error. */
  private static String cannotStart(String traceback) {
    return "The Python function cannot be started: "
        + OneLine.last(traceback, MAX_QUOTE_LENGTH)
        + (traceback.contains("\n") ? "\n" + traceback : "");
  }

  /** Returns the program's peak memory so far. Its CPU time does not belong to a single item. */
  static ResourceUsage peakOf(StreamChild child) {
    return new ResourceUsage(child.allocation.usage().peakMemoryBytes(), -1);
  }
}
