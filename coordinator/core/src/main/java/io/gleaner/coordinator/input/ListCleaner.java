package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Applies a {@link Cleaning} to the records of a list, one at a time. */
final class ListCleaner implements Records {
  private static final byte[] BYTE_ORDER_MARK = Bytes.utf8("\uFEFF").array();
  private static final Pattern UTF_16_TEXT = Pattern.compile("\0?[^\0]\0[^\0]\0?");

  /** A longer run of blank lines is passed on, so that an endless one does not hang the Job. */
  private static final int MAX_HELD_BYTES = 4 << 20;

  private final Records records;
  private final Cleaning cleaning;
  private final InputReport report;
  private final boolean cleanLines;
  private final boolean wholeItems;

  /** Blank lines wait here until another line shows that they are not at the end. */
  private final Deque<Bytes> held = new ArrayDeque<>();

  /**
   * Creates the cleaner.
   *
   * @param cleanLines whether the records are lines of text to which automatic cleaning applies
   * @param wholeItems false if the records are parsed further, which takes care of white space
   */
  ListCleaner(
      Records records,
      Cleaning cleaning,
      InputReport report,
      boolean cleanLines,
      boolean wholeItems) {
    this.records = records;
    this.cleaning = cleaning;
    this.report = report;
    this.cleanLines = cleanLines;
    this.wholeItems = wholeItems;
  }

  @Override
  public @Nullable Bytes next() {
    if (!cleanLines || !wholeItems) {
      return nextKept();
    }
    if (held.isEmpty()) {
      readPastBlankLines();
    }
    Bytes line = held.poll();
    if (line != null && !report.hasWarned()) {
      warnAbout(line);
    }
    return line;
  }

  @Override
  public long number() {
    return records.number() - held.size();
  }

  private void readPastBlankLines() {
    long heldBytes = 0;
    for (Bytes line = nextKept(); line != null; line = nextKept()) {
      held.add(line);
      heldBytes += line.size() + 1;
      if (!Trim.isBlank(line) || heldBytes > MAX_HELD_BYTES) {
        return;
      }
    }
    if (!held.isEmpty()) {
      report.altered(
          held.size() == 1
              ? "ignored a blank line at the end"
              : "ignored " + held.size() + " blank lines at the end");
      held.clear();
    }
  }

  private @Nullable Bytes nextKept() {
    for (Bytes line = records.next(); line != null; line = records.next()) {
      if (records.number() <= cleaning.skipRows()) {
        continue;
      }
      Bytes kept = cleanLines ? withoutByteOrderMark(line) : line;
      if (!cleaning.skipBlank() || !Trim.isBlank(kept)) {
        return wholeItems ? cleaning.trimOr(Trim.NONE).apply(kept) : kept;
      }
    }
    return null;
  }

  /** Any line may have the mark, because lists are often several files joined with cat. */
  private Bytes withoutByteOrderMark(Bytes line) {
    int length = BYTE_ORDER_MARK.length;
    if (line.size() < length
        || !Arrays.equals(line.array(), 0, length, BYTE_ORDER_MARK, 0, length)) {
      return line;
    }
    report.altered("removed a byte order mark");
    return Bytes.wrap(Arrays.copyOfRange(line.array(), length, line.size()));
  }

  private void warnAbout(Bytes line) {
    if (Trim.isBlank(line)) {
      report.warn(
          number(), "is blank and counts like any other. -r (--no-run-if-empty) skips blank lines");
    } else if (cleaning.trim() == null && Trim.endsWithSpace(line)) {
      report.warn(
          number(),
          "ends in white space, which stays part of the item. --trim removes spaces around items");
    } else if (number() == 1 && UTF_16_TEXT.matcher(line.latin1()).lookingAt()) {
      report.warn(
          number(),
          "has NUL bytes. If they separate the items, add -0. If the list is UTF-16 without a byte"
              + " order mark, save it as UTF-8");
    }
  }
}
