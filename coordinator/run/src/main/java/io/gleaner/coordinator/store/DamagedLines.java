package io.gleaner.coordinator.store;

import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.LineReader;
import io.gleaner.item.Bytes;
import java.util.Arrays;
import java.util.HashSet;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The lines of a {@link ResultLog} that hold no result. Readers skip them, so the sound lines after
 * them still count, and every offset stays valid. Not thread-safe.
 */
final class DamagedLines {
  private static final int MAX_BLANK_BYTES = 1 << 16;

  private final Set<Long> offsets = new HashSet<>();

  /** The beginning and the end of each line in which zeros have destroyed all results. */
  private final NavigableMap<Long, Long> zeroed = new TreeMap<>();

  private long firstForeign;

  /** Records the reader's current line, which has this number. */
  void add(LineReader reader, long number) {
    offsets.add(reader.offset());
    byte[] line = reader.line();
    if (!reader.hasZeros()) {
      boolean blank = line.length > 0 && ResultLine.lengthWithoutBlanks(line) == 0;
      firstForeign = firstForeign > 0 || blank ? firstForeign : number;
    } else if (Stream.of(Bytes.wrap(line).latin1().split("\0+", -1))
        .noneMatch(part -> ResultLine.isWhole(Bytes.latin1(part).array()))) {
      zeroed.put(reader.offset(), reader.end());
    }
  }

  boolean contains(long offset) {
    return !offsets.isEmpty() && offsets.contains(offset);
  }

  /** Returns the number of the first line that no power cut can have made, or 0. */
  long firstForeign() {
    return firstForeign;
  }

  /**
   * Turns the zeroed lines into spaces at the end of the previous line, so that other programs can
   * read the file as JSON Lines again.
   */
  void blank(AppendChannel file) {
    zeroed.forEach((from, to) -> {
      for (long at = Math.max(0, from - 1); at < to - 1; at += MAX_BLANK_BYTES) {
        file.overwrite(at, spaces(to - 1 - at));
      }
    });
    zeroed.clear();
  }

  /** Gives a file that was cut short this length again, with lines of spaces. */
  static void pad(AppendChannel file, long length) {
    while (file.length() < length) {
      byte[] line = spaces(length - file.length());
      line[line.length - 1] = '\n';
      file.append(line);
    }
  }

  private static byte[] spaces(long wanted) {
    byte[] spaces = new byte[(int) Math.min(wanted, MAX_BLANK_BYTES)];
    Arrays.fill(spaces, (byte) ' ');
    return spaces;
  }
}
