package io.gleaner.coordinator.submitted;

import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;

/** A Job's name, or the beginning of names followed by {@code *}. */
public record JobPattern(String text) {
  /** Throws a configuration error if no Job's name could match. */
  public JobPattern {
    String prefix = text.substring(0, Math.max(0, text.length() - 1));
    boolean isValid =
        text.endsWith("*")
            ? JobName.isValid(prefix) || JobName.isValid(prefix + "0")
            : JobName.isValid(text);
    GleanerException.refuseIf(
        !isValid,
        "The pattern '%s' is not valid: give a Job's name, or the beginning of a name followed by *, as in export-*. Names have up to 63 lower-case letters, digits and hyphens."
            .formatted(text));
  }

  /** Returns whether only the Job of one name matches. */
  public boolean isName() {
    return !text.endsWith("*");
  }

  /** Returns whether a Job of this name matches. */
  public boolean matches(String job) {
    return isName() ? job.equals(text) : job.regionMatches(0, text, 0, text.length() - 1);
  }

  /** Returns whether some name matches both patterns. */
  public boolean overlaps(JobPattern other) {
    return matches(other.shortestMatch()) || other.matches(shortestMatch());
  }

  private String shortestMatch() {
    return isName() ? text : text.substring(0, text.length() - 1);
  }

  @Override
  public String toString() {
    return text;
  }
}
