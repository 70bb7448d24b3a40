package io.gleaner.worker.handler.exec;

import static io.gleaner.worker.handler.exec.PipedProgram.STDERR;
import static io.gleaner.worker.handler.exec.PipedProgram.STDIN;
import static io.gleaner.worker.handler.exec.PipedProgram.STDOUT;

import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.ExitStatus;
import io.gleaner.worker.handler.posix.Pipes;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;

/** A program that is given one item after the other. Used by one thread at a time. */
final class StreamChild {
  // A character of a string can take six: \u0000.
  private static final long LONGEST_ESCAPE = 6;
  private static final long ROOM_FOR_THE_REST = 64 * 1024;

  private static final Duration FIRST_ANSWER = Duration.ofSeconds(15);

  // While many answers are to come, some are let gather: to wake for each costs more than it does.
  private static final int GATHERED = 8;
  private static final long GATHER_NANOS = 100_000;

  final PipedProgram program;
  private final LineBuffer lines;
  private final Duration grace;

  /** Whether its time was up, and it was ended. */
  boolean timedOut;

  /** Whether its last answer has asked for lines ahead. */
  boolean wantsAhead;

  /** Whether it has ended without reading a byte: no item can have killed it. */
  boolean readNothing;

  private final String worker;
  private byte[] request = {};
  private int written;
  private int unanswered;
  private boolean heard;
  private @Nullable ItemStderr lastErrors;

  StreamChild(PipedProgram program, ExecSettings settings) {
    this.program = program;
    this.worker = settings.worker();
    this.grace = settings.grace();
    // A line that holds the largest result in any spelling.
    long longest = LONGEST_ESCAPE * settings.maxResult() + ROOM_FOR_THE_REST;
    this.lines = new LineBuffer((int) Math.min(longest, 1 << 30));
    program.letGoOutputs();
  }

  /** Whether it was given lines that it has not answered yet. */
  boolean isAhead() {
    return unanswered > 0;
  }

  /** Whether it runs and has written nothing since its last answer. */
  boolean isFit() {
    program.pipes.await(0);
    lines.add(program.pipes.bytes(), program.pipes.read(STDOUT));
    return !isCutOff() && lines.isEmpty() && !program.ended();
  }

  /** Whether it has said something that nobody had asked for. */
  boolean spokeUnasked() {
    return !lines.isEmpty();
  }

  /**
   * Gives it an item, unless it has that already; null if no line comes, or one that is too long.
   */
  byte @Nullable [] ask(Assignment assignment, ItemStderr errors, ItemTimeout alarm) {
    lastErrors = errors;
    if (!isAhead()) {
      List<Assignment> others = wantsAhead ? assignment.ahead().get() : List.of();
      request = StreamLines.request(assignment, others, worker);
      written = 0;
      unanswered = 1 + others.size();
    }
    unanswered--;
    byte[] line = answer();
    return line == null ? awaitAnswer(errors, alarm) : line;
  }

  /** The last answer counts only when all was written. */
  private byte @Nullable [] answer() {
    boolean early = written < request.length && !isAhead();
    return timedOut || early || saidTooMuch() ? null : lines.next();
  }

  private byte @Nullable [] awaitAnswer(ItemStderr errors, ItemTimeout alarm) {
    boolean cutOff = false;
    // How long it may live after it closed a pipe that it is of no use without.
    ItemTimeout farewell = new ItemTimeout(null, grace);
    ItemTimeout silence = new ItemTimeout(heard ? null : FIRST_ANSWER, grace);
    while (!saidTooMuch()) {
      if (silence.dueSignal() == Child.TERM) {
        errors.tell("no answer yet: does the program flush its output after each line?");
      }
      if (unanswered > GATHERED && written == request.length) {
        LockSupport.parkNanos(GATHER_NANOS);
      }
      program.pipes.watch(STDIN, written < request.length);
      program.await(
          earlier(silence.millisLeft(), earlier(alarm.millisLeft(), farewell.millisLeft())));
      written = program.pipes.write(STDIN, request, written);
      boolean ended = program.ended();
      program.read(timedOut ? (bytes, count) -> {} : lines::add, errors);
      if (ended) {
        program.readRest(lines::add, errors);
      }
      byte[] line = answer();
      if (line != null) {
        heard = true;
        program.letGoInput();
        // What it wrote before its answer is there by now.
        program.pipes.await(0);
        errors.accept(program.pipes.bytes(), program.pipes.read(STDERR));
        return line;
      }
      if (ended) {
        return null;
      }
      if (!cutOff && isCutOff()) {
        cutOff = true;
        farewell = new ItemTimeout(grace, grace);
      }
      int due = alarm.dueSignal();
      timedOut |= due != 0;
      due = Math.max(due, farewell.dueSignal());
      if (due != 0) {
        program.process.signalGroup(due);
      }
    }
    return null;
  }

  /** Whether its line is longer than it may be. */
  boolean saidTooMuch() {
    return lines.tooLong();
  }

  /** Nothing more will be asked: a program that reads to the end of its input ends by itself. */
  void endInput() {
    program.pipes.close(STDIN);
  }

  /** Waits until it has ended by itself, no longer than that; its last item hears what it says. */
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
            rest, Duration.ZERO, (bytes, count) -> {}, errors, () -> false)) {
      errors.tell(PipedProgram.killedSurvivors("--grace"));
    }
    program.readRest(lines::add, errors);
    errors.end();
  }

  /** Kills what is left of its group, waits until that is gone, and frees everything. Call once. */
  ExitStatus end() {
    try (program) {
      ExitStatus status = program.finish();
      readNothing = !heard && program.unread() == written;
      return status;
    }
  }

  private boolean isCutOff() {
    return program.pipes.descriptor(STDIN) == Pipes.NONE
        || program.pipes.descriptor(STDOUT) == Pipes.NONE;
  }

  private static int earlier(int one, int other) {
    return one < 0 ? other : other < 0 ? one : Math.min(one, other);
  }

  /** Cuts what comes in pieces into lines. Used by one thread at a time. */
  private static final class LineBuffer {
    private final int longest;
    private byte[] bytes = new byte[8 * 1024];
    private int start;
    private int length;
    private int searched;

    /** Lines of so many bytes at most, without their end. */
    LineBuffer(int longest) {
      this.longest = longest;
    }

    /** Takes the first {@code count} bytes of an array. */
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

    /** The next line that is whole, without its end; null if there is none yet. */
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

    /** Whether the next line is too long, perhaps before it is whole. */
    boolean tooLong() {
      return firstEnd() - start > longest;
    }

    boolean isEmpty() {
      return length == start;
    }

    /** Where the next line ends; the end of all if it is not whole yet. */
    private int firstEnd() {
      while (searched < length && bytes[searched] != '\n') {
        searched++;
      }
      return searched;
    }
  }
}
