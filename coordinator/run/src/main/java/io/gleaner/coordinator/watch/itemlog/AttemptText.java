package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.item.Bytes;
import io.gleaner.item.OneLine;
import io.gleaner.item.TerminalText;
import io.gleaner.itemlog.LogLines;
import io.gleaner.itemlog.LogListener;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogRecord.Note;
import io.gleaner.itemlog.LogRecord.Status;
import io.gleaner.itemlog.LogStream;
import io.gleaner.itemlog.LoggedAttempt;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/** Formats the log of one attempt. */
abstract class AttemptText implements LogListener {
  private static final int MAX_ERROR_LENGTH = 300;

  final LoggedAttempt attempt;
  final LogOutput out;

  private AttemptText(LoggedAttempt attempt, LogOutput out) {
    this.attempt = attempt;
    this.out = out;
  }

  /** Shows an attempt alone: its bytes unchanged, between notices about its start and its end. */
  static AttemptText alone(LoggedAttempt attempt, String item, LogOutput out) {
    Instant started = Instant.ofEpochMilli(attempt.startedAt()).truncatedTo(ChronoUnit.SECONDS);
    out.notice(
        "%s, attempt %s, started at %s on worker %s:"
            .formatted(item, attempt.number(), started, attempt.worker()));
    return new Alone(attempt, out);
  }

  /** Shows an attempt among others: whole lines, each of which begins with the item. */
  static AttemptText prefixed(LoggedAttempt attempt, String item, LogOutput out) {
    return new Prefixed(attempt, item, out);
  }

  /** Ends the text of an attempt that has no ending: it is still running, or was lost. */
  abstract void leave(boolean running);

  private static String verdict(Ending ending) {
    String after = " after " + Texts.duration(ending.durationMillis());
    return switch (ending.status()) {
      case SUCCEEDED -> "succeeded" + after;
      case FAILED -> "failed" + after + ": " + OneLine.of(ending.error(), MAX_ERROR_LENGTH);
      case INTERRUPTED -> "was interrupted" + after;
    };
  }

  private static String event(Note note) {
    return note.event() + " after " + Texts.duration(note.afterMillis());
  }

  private static String omission(LogStream stream, long count) {
    return "[%s of standard %s omitted]"
        .formatted(Texts.count(count, "byte"), stream == LogStream.STDOUT ? "output" : "error");
  }

  private static final class Alone extends AttemptText {
    private boolean midLine;

    Alone(LoggedAttempt attempt, LogOutput out) {
      super(attempt, out);
    }

    @Override
    public void output(LogStream stream, Bytes bytes) {
      out.write(bytes);
      midLine = bytes.array()[bytes.size() - 1] != '\n';
    }

    @Override
    public void skipped(LogStream stream, long count) {
      endLine();
      out.write(Bytes.utf8(omission(stream, count) + "\n"));
    }

    /** Adds no line end, so that the attempt's bytes stay unchanged. */
    @Override
    public void noted(Note note) {
      out.notice("attempt %s %s.".formatted(attempt.number(), event(note)));
    }

    @Override
    public void ended(Ending ending) {
      end(verdict(ending));
    }

    @Override
    void leave(boolean running) {
      end(running ? "is still running" : "was lost with its worker");
    }

    private void end(String verdict) {
      endLine();
      out.notice("attempt %s %s.".formatted(attempt.number(), verdict));
    }

    private void endLine() {
      if (midLine) {
        out.write(Bytes.utf8("\n"));
        midLine = false;
      }
    }
  }

  private static final class Prefixed extends AttemptText {
    private final String prefix;
    private final LogLines stdout = new LogLines(this::line);
    private final LogLines stderr = new LogLines(this::line);

    Prefixed(LoggedAttempt attempt, String item, LogOutput out) {
      super(attempt, out);
      String number = attempt.number() == 1 ? "" : " attempt " + attempt.number();
      this.prefix = "[" + item + number + "] ";
    }

    @Override
    public void output(LogStream stream, Bytes bytes) {
      lines(stream).accept(bytes);
    }

    @Override
    public void skipped(LogStream stream, long count) {
      lines(stream).finish();
      print(omission(stream, count));
    }

    @Override
    public void noted(Note note) {
      print("[the attempt " + event(note) + "]");
    }

    @Override
    public void ended(Ending ending) {
      leave(true);
      if (ending.status() != Status.SUCCEEDED) {
        print("[the attempt " + verdict(ending) + "]");
      }
    }

    @Override
    void leave(boolean running) {
      stdout.finish();
      stderr.finish();
      if (!running) {
        print("[the attempt was lost with its worker]");
      }
    }

    private LogLines lines(LogStream stream) {
      return stream == LogStream.STDOUT ? stdout : stderr;
    }

    private void line(Bytes line) {
      print(TerminalText.clean(line.text()));
    }

    private void print(String line) {
      out.write(Bytes.utf8(prefix + line + "\n"));
    }
  }
}
