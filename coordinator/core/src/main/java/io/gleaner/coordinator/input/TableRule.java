package io.gleaner.coordinator.input;

import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * How rows are split into columns, and what the command expects of them.
 *
 * @param separator for lines, a regular expression, or null if they are not split; for CSV, one
 *     character, or null to detect it
 * @param header whether the first line of a list names its columns. CSV always has a header.
 * @param usedNames the names in the command's placeholders, which identify a header below a title
 * @param usesPositions whether the command also refers to columns by their number, or to all
 */
public record TableRule(
    @Nullable String separator, boolean header, Set<String> usedNames, boolean usesPositions) {
  /** Leaves lines whole, and detects the separator of CSV. */
  public static final TableRule DEFAULT = separatedBy(null);

  /** Returns a rule with this separator, for a command about which nothing is known. */
  public static TableRule separatedBy(@Nullable String separator) {
    return new TableRule(separator, false, Set.of(), false);
  }

  private static final Pattern BY_POSITION = Pattern.compile("\\{(-?[0-9]+)?[./]{0,2}}");

  /** Returns the rule for a table whose rows go to this command. */
  public static TableRule forCommand(
      @Nullable String separator, boolean header, Set<String> usedNames, List<String> command) {
    boolean byPosition = command.stream().anyMatch(word -> BY_POSITION.matcher(word).find());
    return new TableRule(separator, header, usedNames, byPosition);
  }
}
