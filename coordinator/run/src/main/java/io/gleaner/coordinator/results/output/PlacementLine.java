package io.gleaner.coordinator.results.output;

import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A line of {@link PlacedFiles}: a checksum, the attempt, the item's fingerprint, and then a name
 * and a version for the output and for each file beside it.
 */
record PlacementLine(String attempt, long item, List<Entry> entries) {
  /** A file's version and its name, with one character for each byte. */
  record Entry(String name, long version) {}

  /** Returns null if the line is empty or damaged. */
  static @Nullable PlacementLine parse(byte[] line) {
    String[] words = Bytes.wrap(line).latin1().split(" ", -1);
    if (words.length < 5
        || !words[0].equals(
            checksum(Bytes.wrap(Arrays.copyOfRange(line, words[0].length() + 1, line.length))))) {
      return null;
    }
    List<Entry> entries = new ArrayList<>(words.length / 2);
    for (int at = 3; at + 1 < words.length; at += 2) {
      entries.add(new Entry(decode(words[at]), Long.parseLong(words[at + 1])));
    }
    return new PlacementLine(words[1], Long.parseLong(words[2]), entries);
  }

  /** Returns whether a line has a file beside its output, without checking the line. */
  static boolean hasSeveralEntries(byte[] line) {
    int spaces = 0;
    for (byte each : line) {
      spaces += each == ' ' ? 1 : 0;
    }
    return spaces > 4;
  }

  private static String decode(String word) {
    boolean isPlain = word.indexOf('%') < 0 && word.indexOf('+') < 0;
    return isPlain ? word : URLDecoder.decode(word, StandardCharsets.ISO_8859_1);
  }

  /** Returns the line. Its line break comes first, so that a torn line harms no later one. */
  byte[] bytes() {
    StringBuilder text = new StringBuilder(attempt + " " + item);
    for (Entry entry : entries) {
      text.append(' ')
          .append(URLEncoder.encode(entry.name, StandardCharsets.ISO_8859_1).replace("%2F", "/"))
          .append(' ')
          .append(entry.version);
    }
    return Bytes.latin1("\n" + checksum(Bytes.latin1(text.toString())) + " " + text).array();
  }

  private static String checksum(Bytes text) {
    return Long.toHexString(Fingerprint.of(text));
  }
}
