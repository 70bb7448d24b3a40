package io.gleaner.coordinator.watch.itemlog;

import io.gleaner.item.Bytes;
import java.io.ByteArrayOutputStream;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * Holds back a log and keeps only its last lines, as {@code tail} does. After {@link #release} it
 * passes everything on.
 */
public final class LastLinesOutput implements LogOutput {
  private final LogOutput out;
  private final long maxLines;
  private final Deque<Entry> held = new ArrayDeque<>();
  private final ByteArrayOutputStream unfinished = new ByteArrayOutputStream();
  private long lines;
  private boolean released;

  /** Creates an output that keeps this many lines, or passes all on if the number is negative. */
  public LastLinesOutput(LogOutput out, long maxLines) {
    this.out = out;
    this.maxLines = maxLines;
    this.released = maxLines < 0;
  }

  @Override
  public void write(Bytes text) {
    if (released) {
      out.write(text);
      return;
    }
    for (byte next : text.array()) {
      unfinished.write(next);
      if (next == '\n') {
        holdLine();
      }
    }
  }

  @Override
  public void notice(String sentence) {
    if (released) {
      out.notice(sentence);
    } else {
      held.add(new Entry(Bytes.EMPTY, sentence));
    }
  }

  /** Passes on the lines that were kept, and the notices that follow the last dropped line. */
  public void release() {
    if (unfinished.size() > 0) {
      holdLine();
    }
    released = true;
    for (Entry entry = held.poll(); entry != null; entry = held.poll()) {
      if (entry.notice() == null) {
        out.write(entry.line());
      } else {
        out.notice(entry.notice());
      }
    }
  }

  private void holdLine() {
    held.add(new Entry(Bytes.wrap(unfinished.toByteArray()), null));
    unfinished.reset();
    lines++;
    while (lines > maxLines) {
      lines -= held.remove().notice() == null ? 1 : 0;
    }
  }

  private record Entry(Bytes line, @Nullable String notice) {}
}
