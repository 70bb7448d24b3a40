package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import java.util.Arrays;

/** The sides of a value from which white space is removed. */
public enum Trim {
  NONE,
  LEFT,
  RIGHT,
  BOTH;

  Bytes apply(Bytes value) {
    byte[] bytes = value.array();
    int from = 0;
    int to = bytes.length;
    while ((this == LEFT || this == BOTH) && from < to && isSpace(bytes[from])) {
      from++;
    }
    while ((this == RIGHT || this == BOTH) && from < to && isSpace(bytes[to - 1])) {
      to--;
    }
    return to - from == bytes.length ? value : Bytes.wrap(Arrays.copyOfRange(bytes, from, to));
  }

  static boolean isBlank(Bytes value) {
    for (byte next : value.array()) {
      if (!isSpace(next)) {
        return false;
      }
    }
    return true;
  }

  static boolean startsWithSpace(Bytes value) {
    return value.size() > 0 && isSpace(value.array()[0]);
  }

  static boolean endsWithSpace(Bytes value) {
    return value.size() > 0 && isSpace(value.array()[value.size() - 1]);
  }

  /** Only ASCII counts: any other byte may be part of a character. */
  private static boolean isSpace(byte value) {
    return value >= 0 && Character.isWhitespace(value);
  }
}
