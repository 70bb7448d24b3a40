package io.gleaner.worker.handler.exec;

import io.gleaner.itemlog.LogStream;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.AttemptLogs;
import io.gleaner.worker.handler.StderrSink;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Passes an item's standard error to its log, splits it into lines for a {@link StderrSink}, and
 * keeps the last few kilobytes for the failure report. A progress bar, which redraws one line after
 * each carriage return, becomes a line every few seconds. Not thread-safe.
 */
public final class ItemStderr {
  static final int MAX_LINE_BYTES = 8 * 1024;
  static final int TAIL = 4 * 1024;

  static final long PROGRESS_INTERVAL_NANOS = 2_000_000_000L;

  private static final byte[] EMPTY = {};

  private final StderrSink sink;
  private final Assignment assignment;
  private final AttemptLogs logs;
  private byte[] line = EMPTY;
  private int length;
  private byte[] tail = EMPTY;

  /** When the current line got its first carriage return, or was last shown as a progress bar. */
  private long redrawnAt;

  private boolean hasReturn;

  /** True once the current line counts as a progress bar, of which only the last state is kept. */
  private boolean progressBar;

  ItemStderr(StderrSink sink, Assignment assignment, AttemptLogs logs) {
    this.sink = sink;
    this.assignment = assignment;
    this.logs = logs;
  }

  /** Processes the first {@code count} bytes of the array. */
  void accept(byte[] bytes, int count) {
    if (count > 0) {
      accept(bytes, count, System.nanoTime());
    }
  }

  /** Processes bytes that arrived at {@code now}, a value of {@link System#nanoTime}. */
  void accept(byte[] bytes, int count, long now) {
    keep(bytes, count);
    for (int i = 0; i < count; i++) {
      if (bytes[i] == '\n') {
        endLine();
      } else {
        if (bytes[i] == '\r' && !hasReturn) {
          hasReturn = true;
          redrawnAt = now;
        }
        append(bytes[i]);
      }
    }
    if (hasReturn && now - redrawnAt >= PROGRESS_INTERVAL_NANOS) {
      redrawnAt = now;
      dropOverwrittenText();
      sink.line(assignment, new String(line, 0, length, StandardCharsets.UTF_8));
    }
  }

  /**
   * Sends a message from Gleaner about this item to the sink. The message is not added to the
   * {@link #tail}.
   */
  void warn(String sentence) {
    sink.line(assignment, sentence);
  }

  /** Says why the attempt has failed. Its outcome and its log have that reason too. */
  void failed(String reason) {
    sink.failure(assignment, reason);
  }

  /** Adds bytes to the log and the {@link #tail}, without sending them to the sink. */
  void keep(byte[] bytes, int count) {
    logs.write(assignment, LogStream.STDERR, bytes, count);
    keepTail(bytes, count);
  }

  /** Sends the last line to the sink if it had no line terminator. */
  void end() {
    if (length > 0) {
      endLine();
    }
  }

  /**
   * Returns the end of the standard error: at most {@link #TAIL} bytes, starting at a character
   * boundary.
   */
  String tail() {
    if (tail.length == 0) {
      return "";
    }
    int from = Math.max(0, tail.length - TAIL);
    String text = new String(tail, from, tail.length - from, StandardCharsets.UTF_8);
    return from == 0 ? text : text.replaceFirst("^\uFFFD{1,3}", "");
  }

  private void endLine() {
    if (progressBar) {
      dropOverwrittenText();
    }
    emitLine(length);
    hasReturn = false;
    progressBar = false;
  }

  /** Keeps only the text after the last carriage return that is followed by any. */
  private void dropOverwrittenText() {
    progressBar = true;
    int from = length;
    while (from > 0 && line[from - 1] == '\r') {
      from--;
    }
    while (from > 0 && line[from - 1] != '\r') {
      from--;
    }
    System.arraycopy(line, from, line, 0, length - from);
    length -= from;
  }

  private void append(byte next) {
    if (length == MAX_LINE_BYTES && hasReturn) {
      dropOverwrittenText();
    }
    if (length == MAX_LINE_BYTES) {
      emitLine(endOfWholeCharacters());
    }
    if (length == line.length) {
      line = Arrays.copyOf(line, Math.min(2 * length + 256, MAX_LINE_BYTES));
    }
    line[length++] = next;
  }

  private void emitLine(int end) {
    sink.line(assignment, new String(line, 0, end, StandardCharsets.UTF_8));
    System.arraycopy(line, end, line, 0, length - end);
    length -= end;
  }

  /** Returns the offset at which to split an overlong line without splitting a UTF-8 character. */
  private int endOfWholeCharacters() {
    ByteBuffer bytes = ByteBuffer.wrap(line, 0, length);
    CharsetDecoder decoder =
        StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
    decoder.decode(bytes, CharBuffer.allocate(length), false);
    return bytes.position();
  }

  private void keepTail(byte[] bytes, int count) {
    int kept = Math.min(tail.length, TAIL);
    int added = Math.min(count, TAIL);
    byte[] joined = new byte[kept + added];
    System.arraycopy(tail, tail.length - kept, joined, 0, kept);
    System.arraycopy(bytes, count - added, joined, kept, added);
    tail = joined;
  }
}
