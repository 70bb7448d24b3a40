package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reports on one pass over one input: at most one notice of what cleaning altered, at most one
 * warning about what it left alone, and errors that name their line.
 */
final class InputReport {
  private final String name;
  private final InputNotices notices;
  private final List<String> alterations = new ArrayList<>();
  private boolean noticed;
  private boolean warned;

  InputReport(String name, InputNotices notices) {
    this.name = name;
    this.notices = notices;
  }

  /** Returns what messages call the input. */
  String name() {
    return name;
  }

  /** Records an alteration, as a clause such as "removed carriage returns". */
  void altered(String clause) {
    if (!noticed && !alterations.contains(clause)) {
      alterations.add(clause);
    }
  }

  /** Issues the notice if anything has been altered. Call it after each item and at the end. */
  void flush() {
    if (noticed || alterations.isEmpty()) {
      return;
    }
    noticed = true;
    int last = alterations.size() - 1;
    String others = last == 0 ? "" : String.join(", ", alterations.subList(0, last)) + " and ";
    notices.add(
        "altered " + name,
        "%s: %s%s. %s turns this cleaning off."
            .formatted(name, others, alterations.get(last), notices.rawOption()));
  }

  /** Returns true once there has been a warning, so that further checks can be skipped. */
  boolean hasWarned() {
    return warned;
  }

  /** Warns about a line. {@code what} continues the sentence "line 3 of FILE". */
  void warn(long line, String what) {
    warned = true;
    notices.add("warning " + name, "line %s of %s %s.".formatted(line, name, what));
  }

  /** Returns an error about a line. {@code what} continues the sentence "Line 3 of FILE". */
  GleanerException error(long line, String what) {
    return GleanerException.configuration("Line %s of %s %s.".formatted(line, name, what));
  }
}
