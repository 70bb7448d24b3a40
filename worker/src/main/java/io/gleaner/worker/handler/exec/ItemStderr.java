package io.gleaner.worker.handler.exec;

import io.gleaner.item.WorkItem;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/**
 * Splits an item's standard error into lines for a {@link Sink}, and keeps the last few kilobytes
 * for the failure report. Not thread-safe.
 */
public final class ItemStderr {
  static final int MAX_LINE_BYTES = 8 * 1024;
  static final int TAIL = 4 * 1024;

  private final Sink sink;
  private final WorkItem item;
  private byte[] line = new byte[256];
  private int length;
  private byte[] tail = new byte[0];

  ItemStderr(Sink sink, WorkItem item) {
    this.sink = sink;
    this.item = item;
  }

  /** Processes the first {@code count} bytes of the array. */
  void accept(byte[] bytes, int count) {
    if (count == 0) {
      return;
    }
    keepTail(bytes, count);
    for (int i = 0; i < count; i++) {
      if (bytes[i] == '\n') {
        emitLine(length);
      } else {
        append(bytes[i]);
      }
    }
  }

  /**
   * Sends a message from Gleaner about this item to the sink. The message is not added to the
   * {@link #tail}.
   */
  void warn(String sentence) {
    sink.line(item, sentence);
  }

  /** Sends the last line to the sink if it had no line terminator. */
  void end() {
    if (length > 0) {
      emitLine(length);
    }
  }

  /**
   * Returns the end of the standard error: at most {@link #TAIL} bytes, starting at a character
   * boundary.
   */
  String tail() {
    int from = Math.max(0, tail.length - TAIL);
    String text = new String(tail, from, tail.length - from, StandardCharsets.UTF_8);
    return from == 0 ? text : text.replaceFirst("^\uFFFD{1,3}", "");
  }

  private void append(byte next) {
    if (length == MAX_LINE_BYTES) {
      emitLine(endOfWholeCharacters());
    }
    if (length == line.length) {
      line = Arrays.copyOf(line, Math.min(2 * length, MAX_LINE_BYTES));
    }
    line[length++] = next;
  }

  private void emitLine(int end) {
    sink.line(item, new String(line, 0, end, StandardCharsets.UTF_8));
    System.arraycopy(line, end, line, 0, length - end);
    length -= end;
  }

  /** Returns the offset at which to split an overlong line without splitting a UTF-8 character. */
  private int endOfWholeCharacters() {
    ByteBuffer bytes = ByteBuffer.wrap(line, 0, length);
    CharsetDecoder decoder =
        StandardCharsets.UTF_8.newDecoder().onMalformedInput(CodingErrorAction.REPLACE);
    CoderResult unused = decoder.decode(bytes, CharBuffer.allocate(length), false);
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

  /**
   * Receives the lines that commands write to standard error. Implementations must be thread-safe.
   */
  @FunctionalInterface
  public interface Sink {
    /**
     * Receives one line without its terminator. A line longer than 8 KiB arrives in several pieces.
     */
    void line(WorkItem item, String line);
  }
}
