package io.gleaner.worker.handler.exec;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Stopwatch;
import io.gleaner.worker.handler.exec.StreamLines.Answer;
import io.gleaner.worker.handler.exec.StreamLines.RunnerFailure;
import io.gleaner.worker.handler.exec.Tracebacks.Traceback;
import io.gleaner.worker.handler.output.OutputBuffer;
import io.gleaner.worker.handler.output.Outputs;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a stream handler's program has replied to one item. The result of a long reply is kept
 * outside the heap until {@link #outcome} delivers it. Not thread-safe.
 */
final class StreamReply {
  private static final Answer MISSING = Answer.broken("is missing");

  private final Outputs outputs;
  private final Assignment assignment;
  private final ProcessAttempt attempt;
  private Answer answer = MISSING;
  private boolean hasLine;
  private boolean tooLong;
  private @Nullable OutputBuffer longResult;
  private @Nullable IOException failure;

  StreamReply(Outputs outputs, Assignment assignment, ProcessAttempt attempt) {
    this.outputs = outputs;
    this.assignment = assignment;
    this.attempt = attempt;
  }

  /** Asks the program for the item, and parses its reply if one comes. */
  void await(StreamChild child, ItemStderr errors, ItemTimeout alarm) {
    byte[] line = child.ask(assignment, attempt, errors, alarm);
    tooLong = line == null && child.lineTooLong();
    parse(child.takeLongLine(), line);
  }

  /**
   * Parses a reply.
   *
   * @param beginning the first part of a long line, which this method closes, or null
   * @param line the rest of the line, or null if it has not ended
   */
  void parse(@Nullable OutputBuffer beginning, byte @Nullable [] line) {
    hasLine = line != null;
    if (hasLine) {
      attempt.endWork();
    }
    try (beginning) {
      if (beginning == null) {
        answer = line == null ? MISSING : StreamLines.answer(line, assignment);
      } else if (line == null) {
        beginning.requireWritten();
      } else {
        beginning.write(line, 0, line.length);
        tooLong = beginning.isTooLarge();
        longResult = outputs.buffer(assignment, attempt::stopRequested);
        answer = StreamLines.answer(beginning, longResult, assignment);
      }
    } catch (IOException e) {
      failure = e;
    }
  }

  /** Returns whether the program has written a whole line, valid or not. */
  boolean hasLine() {
    return hasLine;
  }

  /** Returns whether the reply is missing or invalid, so that the program must be replaced. */
  boolean isBroken() {
    return answer.isBroken();
  }

  /** Returns whether the program has asked to be replaced after this item. */
  boolean isLast() {
    return answer.last();
  }

  /** Returns why the Python runner cannot run any item, or null if it can. */
  @Nullable String startError() {
    return answer.failure() == RunnerFailure.START ? answer.error() : null;
  }

  /** Returns what the Python runner has found this host to lack, or null. */
  @Nullable String lack() {
    return answer.failure() == RunnerFailure.UNFIT ? answer.error() : null;
  }

  /** Returns the traceback that the Python runner has sent, which may be empty. */
  Traceback traceback() {
    return answer.traceback();
  }

  /** Returns whether the program has asked for pipelining. */
  boolean wantsAhead() {
    return answer.ahead();
  }

  /**
   * Returns the attempt's outcome, or null if the program has ended or timed out without a reply.
   * Call it once: it may wait until a large result is stored, and then frees the result.
   */
  @Nullable AttemptOutcome outcome(String errorTail, Stopwatch watch) {
    try (OutputBuffer result = longResult) {
      if (failure != null) {
        return outputs.notStored(failure, errorTail, watch);
      }
      if (tooLong) {
        return outputs.tooLarge(1, errorTail, watch);
      }
      if (!hasLine) {
        return null;
      }
      if (!answer.more().isEmpty()) {
        attempt.noteAddedItems();
      }
      if (answer.exitCode() != 0 && answer.failure() == null) {
        return watch
            .failed(Kind.FAILED, answer.exitCode(), answer.error(), errorTail)
            .pausing(answer.pauseMillis());
      }
      Kind failed = answer.failure() == RunnerFailure.FINAL ? Kind.FAILED_FOR_GOOD : Kind.FAILED;
      Kind kind = answer.exitCode() == 0 ? Kind.DONE : failed;
      AttemptOutcome reported =
          watch
              .outcome(kind, answer.exitCode(), answer.result(), answer.error(), errorTail)
              .finding(kind == Kind.DONE ? answer.more() : List.of())
              .pausing(answer.pauseMillis());
      AttemptOutcome ran = attempt.confirm(reported);
      if (attempt.discardedSuccess()) {
        return ran;
      }
      if (result != null) {
        return outputs.deliver(ran, result, assignment, watch);
      }
      return outputs.isTrivial(ran.output())
          ? ran
          : outputs.deliver(ran, assignment, watch, attempt::stopRequested);
    }
  }
}
