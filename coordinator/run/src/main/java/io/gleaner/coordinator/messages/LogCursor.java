package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.disk.LineReader;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.function.LongUnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads the items of a message log, up to the end line of a round. */
final class LogCursor implements ItemCursor {
  /** The limit of a reader that ends with the file's last whole line. */
  static final long UNLIMITED = Long.MAX_VALUE;

  private final Path path;
  private final LineReader lines;
  private final LongUnaryOperator awaitLines;
  private final boolean cleans;
  private int roundsLeft;
  private long limit;
  private long lineNumber;
  private long index;

  /**
   * Creates a cursor before the first item.
   *
   * @param awaitLines waits until there are synced lines after an offset, and returns their end
   * @param cleans whether a body loses the encoding of AMQP 1.0, and the final newline of one line
   *     of text
   */
  LogCursor(Path path, LineReader lines, LongUnaryOperator awaitLines, int rounds, boolean cleans) {
    this.path = path;
    this.lines = lines;
    this.awaitLines = awaitLines;
    this.roundsLeft = rounds;
    this.cleans = cleans;
  }

  @Override
  public @Nullable WorkItem next() {
    while (roundsLeft > 0) {
      if (lines.end() >= limit) {
        limit = awaitLines.applyAsLong(lines.end());
      }
      lineNumber++;
      boolean whole = lines.next();
      if (!whole && limit == UNLIMITED) {
        return null;
      }
      LogLine line = whole ? LogFormat.decode(lines.line()) : null;
      if (line == null) {
        throw MessageLog.damaged(path, lineNumber);
      }
      if (line instanceof LogLine.Item item) {
        return new WorkItem(index++, cleans ? cleaned(item) : item.body());
      }
      roundsLeft -= line instanceof LogLine.End ? 1 : 0;
    }
    return null;
  }

  private static Bytes cleaned(LogLine.Item item) {
    return trimmed(item.details().isAmqp10() ? Amqp10Body.unwrap(item.body()) : item.body());
  }

  private static Bytes trimmed(Bytes body) {
    byte[] bytes = body.array();
    int last = bytes.length - 1;
    boolean isOneLine =
        last >= 0
            && bytes[last] == '\n'
            && body.latin1().indexOf('\n') == last
            && LogFormat.isText(body);
    return isOneLine ? Bytes.wrap(Arrays.copyOf(bytes, last)) : body;
  }
}
