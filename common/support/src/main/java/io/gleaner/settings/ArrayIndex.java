package io.gleaner.settings;

import io.gleaner.item.Bytes;
import java.util.Optional;
import java.util.regex.Pattern;

/** The variable from which a script that was written for a Slurm array learns what to work on. */
public final class ArrayIndex {
  /** The name of the variable. */
  public static final String VARIABLE = "SLURM_ARRAY_TASK_ID";

  /** Ends the error for an item that is not a whole number, if a script cannot do without one. */
  public static final String NEEDED =
      "the script needs one as %1$s. Use the array's indexes as the items, or give the variable a value, as in --env '%1$s={#}' or --env '%1$s={COLUMN}'."
          .formatted(VARIABLE);

  private static final int MAX_DIGITS = 18;
  private static final Pattern DIGITS = Pattern.compile("[0-9]+");

  private ArrayIndex() {}

  /**
   * Returns the value for an item that is a whole number. Like Slurm's own, it has no leading
   * zeros, with which a shell would read it as an octal number.
   */
  public static Optional<String> of(Bytes item) {
    String text = item.size() <= MAX_DIGITS ? item.latin1().strip() : "";
    return DIGITS.matcher(text).matches()
        ? Optional.of(Long.toString(Long.parseLong(text)))
        : Optional.empty();
  }
}
