package io.gleaner.coordinator.input;

import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import org.jspecify.annotations.Nullable;

/**
 * What is removed from an input before it becomes items.
 *
 * @param automatic whether to remove what editors and spreadsheets add to a file, such as carriage
 *     returns and byte order marks. The other components apply either way.
 * @param skipBlankItems whether automatic cleaning drops a blank line that would be an item of its
 *     own, as xargs does. Otherwise it drops only those at the end.
 * @param latin1Header whether a column's name that is not UTF-8 is read as Latin-1 instead of being
 *     refused. The items of a Job that 0.7.0 or an earlier release has begun contain such names.
 * @param skipRows how many lines at the beginning are ignored
 * @param skipBlank whether all blank records are dropped
 * @param trim the sides on which values are trimmed, or null for the format's default
 * @param notices receives what was altered and what looks like a mistake
 */
public record Cleaning(
    boolean automatic,
    boolean skipBlankItems,
    boolean latin1Header,
    int skipRows,
    boolean skipBlank,
    @Nullable Trim trim,
    InputNotices notices) {
  /** Returns the cleaning of a Job with this rule, without further options. */
  public static Cleaning of(InputRule rule, InputNotices notices) {
    return new Cleaning(rule.cleaned(), rule.strict(), !rule.strict(), 0, false, null, notices);
  }

  Cleaning skippingBlank() {
    return new Cleaning(automatic, skipBlankItems, latin1Header, skipRows, true, trim, notices);
  }

  /** Returns a copy for lines that are only parts of items, so that their positions matter. */
  Cleaning forPartsOfItems() {
    return new Cleaning(automatic, false, latin1Header, skipRows, skipBlank, trim, notices);
  }

  /** Returns the name of a column, given its cell in the header. */
  String columnName(Bytes cell) {
    return (latin1Header && !cell.isUtf8() ? cell.latin1() : cell.text()).strip();
  }

  Trim trimOr(Trim fallback) {
    return trim == null ? fallback : trim;
  }
}
