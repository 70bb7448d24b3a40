package io.gleaner.worker.handler.exec;

import static io.gleaner.worker.handler.exec.PipedProgram.STDERR;
import static io.gleaner.worker.handler.exec.PipedProgram.STDIN;
import static io.gleaner.worker.handler.exec.PipedProgram.STDOUT;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.memory.WatchedAllocation;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.handler.output.OutputBuffer;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.PermitPipe;
import io.gleaner.worker.handler.posix.Pipes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/**
 * One running process of a stream handler, which receives items and replies to them in order. Only
 * one thread at a time may use an instance.
 */
final class StreamChild {
  // In a JSON string, one byte can take up to six characters when it is escaped.
  private static final long MAX_ESCAPE_LENGTH = 6;
  private static final long OTHER_FIELDS_BYTES = 64 * 1024;

  /** A line that is longer than this leaves the line buffer, and may go to disk. */
  private static final int MAX_BUFFERED_LINE_BYTES = 64 * 1024;

  private static final Duration FLUSH_HINT_DELAY = Duration.ofSeconds(15);

  // While many replies are outstanding, pause briefly so that several arrive together. Waking up
  // for each reply would cost more than the item itself.
  private static final int BATCHING_THRESHOLD = 8;
  private static final long BATCHING_PAUSE_NANOS = 100_000;
  private static final long PAUSE_NANOS_PER_REPLY = 2_000;

  final PipedProgram program;
  final WatchedAllocation allocation;

  /** When the program was started, according to {@link System#nanoTime}. */
  final long startedAt = System.nanoTime();

  /** When the program's last attempt ended, according to {@link System#nanoTime}. */
  long idleSince;

  private final LineBuffer lines = new LineBuffer();
  private final Outputs outputs;
  private final long maxLineLength;
  private final Duration grace;

  /** True if the program exceeded the item timeout and was signalled. */
  boolean timedOut;

  /**
   * True if the program exited without reading any input, so that no item can have caused the exit.
   */
  boolean readNothing;

  /** True once a timer has signalled the program. A later reply may stand for unfinished work. */
  private boolean signalled;

  /** True if the program's last reply asked for pipelining. */
  private boolean wantsAhead;

  /** The permits for items that are sent ahead, or null if the program needs none. */
  private final @Nullable PermitPipe permits;

  /** The items that follow the first one of the current request, if they need permits. */
  private @Nullable CallsAhead calls;

  private final String worker;
  private byte[] request = {};
  private int written;
  private int unanswered;
  private boolean hasReplied;
  private @Nullable ItemStderr lastErrors;

  /** The beginning of the current line, if that is long. */
  private @Nullable OutputBuffer longLine;

  /** True for the Python runner, which replies only when its standard error has been read. */
  private final boolean isRunner;

  StreamChild(
      PipedProgram program,
      WatchedAllocation allocation,
      ExecSettings settings,
      boolean isRunner,
      @Nullable PermitPipe permits) {
    this.isRunner = isRunner;
    this.permits = permits;
    this.program = program;
    this.allocation = allocation;
    this.worker = settings.worker();
    this.grace = settings.grace();
    this.outputs = settings.outputs();
    this.maxLineLength = maxLineLength(outputs, isRunner);
    program.closeChildOutputEnds();
  }

  /** Returns the length of a reply with the largest result, even if every byte is escaped. */
  static long maxLineLength(Outputs outputs, boolean isRunner) {
    long maxResult = Math.min(outputs.maxResult(), Long.MAX_VALUE / (MAX_ESCAPE_LENGTH + 1));
    return MAX_ESCAPE_LENGTH * maxResult
        + OTHER_FIELDS_BYTES
        + (isRunner ? Tracebacks.MAX_BYTES : 0);
  }

  /**
   * Returns the line with which the Python runner answers {@link StreamProgram#offerOfSharing}, or
   * an empty text if it exits or times out first.
   */
  String awaitGreeting(StreamAttempt attempt, ItemTimeout alarm) {
    lastErrors = attempt.errors();
    attempt.run().attach(program.process);
    try {
      byte[] line = awaitAnswer(attempt.assignment(), attempt.run(), attempt.errors(), alarm);
      return line == null ? "" : Bytes.wrap(line).text();
    } finally {
      attempt.run().detach();
    }
  }

  /**
   * Returns true if the program has received pipelined items that have not been withdrawn, and
   * whose replies have not been consumed yet.
   */
  boolean isAhead() {
    return outstanding() > 0;
  }

  private int outstanding() {
    CallsAhead sent = calls;
    return sent == null ? unanswered : unanswered - sent.revoked();
  }

  /** Returns true if the program's last reply asked for pipelining. */
  boolean wantsAhead() {
    return wantsAhead;
  }

  /**
   * Sets the items that the next request sends ahead, if the program needs permits. No reply may be
   * outstanding.
   */
  void offer(@Nullable CallsAhead next) {
    endRequest();
    calls = next;
  }

  /**
   * Notes whether the latest reply has asked for pipelining. If the Python runner does not ask, as
   * after a failed call, it skips the rest of the request.
   */
  void replied(boolean asksForMore) {
    wantsAhead = asksForMore;
    if (isRunner && !asksForMore) {
      endRequest();
    }
  }

  private void endRequest() {
    if (calls != null) {
      calls.revoke();
      calls = null;
    }
    unanswered = 0;
  }

  /**
   * Returns true if the program can take another item: it is running, its pipes are open, and it
   * has written nothing since its last reply.
   */
  boolean isReusable() {
    program.pipes.await(0);
    lines.add(program.pipes.bytes(), program.pipes.read(STDOUT));
    return !hasClosedPipe() && lines.isEmpty() && !program.ended();
  }

  /** Returns true if the program wrote to standard output while it had no item. */
  boolean wroteWhileIdle() {
    return !lines.isEmpty();
  }

  /**
   * Sends an item to the program, unless it was already sent through pipelining, and returns the
   * reply line. Returns null if the program exits without a reply, times out, or writes a line that
   * is too long. Of a long line it returns only the end, and {@link #takeLongLine} has the rest.
   */
  byte @Nullable [] ask(
      Assignment assignment, ProcessAttempt attempt, ItemStderr errors, ItemTimeout alarm) {
    lastErrors = errors;
    if (!isAhead()) {
      List<Assignment> others = wantsAhead ? itemsAhead(assignment) : List.of();
      request =
          isRunner
              ? RunnerLines.markedRequest(assignment, others, written < request.length)
              : StreamLines.request(assignment, others, worker);
      written = 0;
      unanswered = 1 + others.size();
    }
    unanswered--;
    byte[] line = answer();
    return line == null ? awaitAnswer(assignment, attempt, errors, alarm) : line;
  }

  private List<Assignment> itemsAhead(Assignment assignment) {
    if (permits == null) {
      return assignment.ahead().get();
    }
    return calls == null ? List.of() : calls.send(permits);
  }

  /**
   * Returns the beginning of the line that was read last if that line is long, and otherwise null.
   * Call it after each {@link #ask}, and close the buffer.
   */
  @Nullable OutputBuffer takeLongLine() {
    OutputBuffer taken = longLine;
    longLine = null;
    return taken;
  }

  /**
   * Returns the next complete reply line, or null if there is none to use. The last outstanding
   * reply of a user's program is accepted only after the whole request has been written.
   */
  private byte @Nullable [] answer() {
    boolean early = !isRunner && written < request.length && !isAhead();
    return signalled || early || lineTooLong() ? null : lines.next();
  }

  private byte @Nullable [] awaitAnswer(
      Assignment assignment, ProcessAttempt attempt, ItemStderr errors, ItemTimeout alarm) {
    boolean pipeClosed = false;
    // Limits how long the program may keep running after it has closed its standard input or
    // output.
    ItemTimeout exitTimeout = new ItemTimeout(null, grace, program.clock);
    ItemTimeout silence =
        new ItemTimeout(hasReplied || isRunner ? null : FLUSH_HINT_DELAY, grace, program.clock);
    while (!lineTooLong()) {
      if (silence.dueSignal() == Child.TERM) {
        errors.warn("no answer yet: does the program flush its output after each line?");
      }
      int outstanding = outstanding();
      if (outstanding > BATCHING_THRESHOLD && written == request.length) {
        LockSupport.parkNanos(Math.max(BATCHING_PAUSE_NANOS, outstanding * PAUSE_NANOS_PER_REPLY));
      }
      program.pipes.watch(STDIN, written < request.length);
      program.await(
          earlier(silence.millisLeft(), earlier(alarm.millisLeft(), exitTimeout.millisLeft())));
      written = program.pipes.write(STDIN, request, written);
      boolean ended = program.ended();
      if (isRunner && !signalled) {
        boolean gotReplies = readInOrder(errors, ended);
        ended &= !gotReplies;
      } else {
        program.read(signalled ? (bytes, count) -> {} : lines::add, errors);
      }
      if (ended) {
        program.readRest(lines::add, errors);
      }
      byte[] line = answer();
      if (line != null) {
        hasReplied = true;
        program.closeChildInputEnd();
        if (!isRunner || !isAhead()) {
          // Collect what the program wrote to standard error before it replied.
          program.pipes.await(0);
          errors.accept(program.pipes.bytes(), program.pipes.read(STDERR));
        }
        return line;
      }
      if (ended) {
        return null;
      }
      if (lines.unfinishedLength() > (longLine == null ? MAX_BUFFERED_LINE_BYTES : 0)) {
        if (longLine == null) {
          longLine = outputs.scratch(assignment, maxLineLength, attempt::stopRequested);
        }
        lines.moveTo(longLine);
        alarm.postpone(longLine.takeTimeWaited());
      }
      if (!pipeClosed && hasClosedPipe()) {
        pipeClosed = true;
        exitTimeout = new ItemTimeout(grace, grace, program.clock);
      }
      int due = alarm.dueSignal();
      timedOut |= due != 0;
      due = Math.max(due, exitTimeout.dueSignal());
      if (due != 0) {
        signalled = true;
        program.process.signalGroup(due);
      }
    }
    return null;
  }

  /**
   * Reads replies, or standard error if there are none, and returns whether there were any.
   * Standard error that no reply precedes belongs to the current item, even with pipelining.
   */
  private boolean readInOrder(ItemStderr errors, boolean ended) {
    boolean printed = program.pipes.ready(STDERR);
    if (printed || ended) {
      // An earlier reply may have arrived just after standard output was polled.
      program.pipes.await(0);
    }
    int count = program.pipes.read(STDOUT);
    lines.add(program.pipes.bytes(), count);
    if (printed && count == 0) {
      errors.accept(program.pipes.bytes(), program.pipes.read(STDERR));
    }
    return count > 0;
  }

  /**
   * Returns true if the program's current output line exceeds the maximum length, or cannot be
   * stored.
   */
  boolean lineTooLong() {
    return longLine == null ? lines.nextLength() > maxLineLength : longLine.isBroken();
  }

  /** Closes the program's standard input, which makes a well-behaved program exit. */
  void endInput() {
    program.pipes.close(STDIN);
  }

  /**
   * Waits until the program exits or {@link System#nanoTime} reaches the deadline. Its standard
   * error is attributed to its last item.
   */
  void awaitEnd(long deadlineNanos) {
    ItemStderr errors = Objects.requireNonNull(lastErrors);
    while (!program.process.ended()) {
      long left = (deadlineNanos - System.nanoTime()) / 1_000_000;
      if (left <= 0) {
        break;
      }
      program.await((int) Math.min(left, Integer.MAX_VALUE));
      program.read(lines::add, errors);
    }
    Duration rest = Duration.ofNanos(Math.max(0, deadlineNanos - System.nanoTime()));
    if (program.process.ended()
        && program.process.hasSurvivors()
        && !program.awaitSurvivors(
            rest, Duration.ZERO, (bytes, count) -> {}, errors, () -> false, () -> {})) {
      errors.warn(PipedProgram.killedSurvivors("--grace"));
    }
    program.readRest(lines::add, errors);
    errors.end();
  }

  /**
   * Kills the remaining processes of the program's group, waits for them, closes the pipes and
   * releases its resources. Call only once.
   */
  ExitStatus end() {
    try (allocation;
        permits;
        program) {
      endRequest();
      ExitStatus status = program.finish();
      readNothing = !hasReplied && program.unread() == written;
      return status;
    }
  }

  private boolean hasClosedPipe() {
    return program.pipes.descriptor(STDIN) == Pipes.NONE
        || program.pipes.descriptor(STDOUT) == Pipes.NONE;
  }

  private static int earlier(int one, int other) {
    return one < 0 ? other : other < 0 ? one : Math.min(one, other);
  }

  /** Collects bytes and splits them into lines. Not thread-safe. */
  private static final class LineBuffer {
    private byte[] bytes = new byte[8 * 1024];
    private int start;
    private int length;
    private int searched;

    /** Appends the first {@code count} bytes of the array. */
    void add(byte[] more, int count) {
      if (start > 0) {
        System.arraycopy(bytes, start, bytes, 0, length - start);
        length -= start;
        searched -= start;
        start = 0;
      }
      if (length + count > bytes.length) {
        bytes = Arrays.copyOf(bytes, Math.max(length + count, 2 * Math.min(length, 1 << 29)));
      }
      System.arraycopy(more, 0, bytes, length, count);
      length += count;
    }

    /**
     * Removes and returns the next complete line without its newline, or returns null if there is
     * none yet.
     */
    byte @Nullable [] next() {
      int end = firstEnd();
      if (end == length) {
        return null;
      }
      byte[] line = Arrays.copyOfRange(bytes, start, end);
      start = end + 1;
      searched = start;
      return line;
    }

    /** Returns the length of the next line, even if it is not complete yet. */
    int nextLength() {
      return firstEnd() - start;
    }

    /** Returns the length of the next line if it is not complete yet, and otherwise 0. */
    int unfinishedLength() {
      return firstEnd() == length ? length - start : 0;
    }

    /** Moves all bytes to another buffer. */
    void moveTo(OutputBuffer other) {
      other.write(bytes, start, length - start);
      start = 0;
      length = 0;
      searched = 0;
    }

    boolean isEmpty() {
      return length == start;
    }

    /** Returns the offset of the next newline, or the end of the data if there is none. */
    private int firstEnd() {
      // The C1 compiler keeps local variables in registers, but not fields.
      byte[] all = bytes;
      int end = length;
      int at = searched;
      while (at < end && all[at] != '\n') {
        at++;
      }
      searched = at;
      return at;
    }
  }
}
