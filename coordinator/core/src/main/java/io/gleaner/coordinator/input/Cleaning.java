package io.gleaner.coordinator.input;

import io.gleaner.ledger.InputRule;
import org.jspecify.annotations.Nullable;

/**
 * What is removed from an input before it becomes items.
 *
 * @param automatic whether to remove what editors and spreadsheets add to a file, such as carriage
 *     returns and byte order marks. The other components apply either way.
 * @param skipBlankItems whether automatic cleaning drops a blank line that would be an item of its
 *     own, as xargs does. Otherwise it drops only those at the end.
 * @param skipRows how many lines at the beginning are ignored
 * @param skipBlank whether all blank records are dropped
 * @param trim the sides on which values are trimmed, or null for the format's default
 * @param notices receives what was altered and what looks like a mistake
 */
public record Cleaning(
    boolean automatic,
    boolean skipBlankItems,
    int skipRows,
    boolean skipBlank,
    @Nullable Trim trim,
    InputNotices notices) {
  /** Returns the cleaning of a Job with this rule, without further options. */
  public static Cleaning of(InputRule rule, InputNotices notices) {
    return new Cleaning(rule.cleaned(), rule.strict(), 0, false, null, notices);
  }

  Cleaning skippingBlank() {
    return new Cleaning(automatic, skipBlankItems, skipRows, true, trim, notices);
  }

  /** Returns a copy for lines that are only parts of items, so that their positions matter. */
  Cleaning forPartsOfItems() {
    return new Cleaning(automatic, false, skipRows, skipBlank, trim, notices);
  }

  Trim trimOr(Trim fallback) {
    return trim == null ? fallback : trim;
  }
}
