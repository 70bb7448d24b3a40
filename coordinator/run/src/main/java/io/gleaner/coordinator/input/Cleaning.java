package io.gleaner.coordinator.input;

import org.jspecify.annotations.Nullable;

/**
 * What is removed from an input before it becomes items.
 *
 * @param automatic whether to remove what editors and spreadsheets add to a file, such as carriage
 *     returns and byte order marks. The other components apply either way.
 * @param skipRows how many lines at the beginning are ignored
 * @param skipBlank whether blank items are dropped
 * @param trim the sides on which values are trimmed, or null for the format's default
 * @param notices receives what was altered and what looks like a mistake
 */
public record Cleaning(
    boolean automatic, int skipRows, boolean skipBlank, @Nullable Trim trim, InputNotices notices) {
  /** Returns automatic cleaning, or none, without further options. */
  public static Cleaning of(boolean automatic, InputNotices notices) {
    return new Cleaning(automatic, 0, false, null, notices);
  }

  Cleaning skippingBlank() {
    return new Cleaning(automatic, skipRows, true, trim, notices);
  }

  Trim trimOr(Trim fallback) {
    return trim == null ? fallback : trim;
  }
}
