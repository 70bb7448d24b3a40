package io.gleaner.command;

import io.gleaner.command.Code.VariableUse;
import io.gleaner.settings.ArrayIndex;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.regex.Pattern;

/** Decides whether a command gets its item as {@link ArrayIndex#VARIABLE}, and must have it. */
public final class ArrayIndexUse {
  private static final String INDEX = ArrayIndex.VARIABLE;
  private static final String ARRAY_OPTION = "(?:.*\\s)?(?:--array[=\\s]|-a\\s*[0-9]).*";

  /** Matches a word that takes the index from the script's first argument. */
  private static final Pattern FROM_ARGUMENT =
      Pattern.compile(INDEX + "(=|:?[-=])\"?\\$\\{?1\\b|\\$\\{1:?-\"?\\$\\{?" + INDEX);

  /** Matches a use that provides for a missing variable, in a shell or in another language. */
  private static final Pattern WITH_FALLBACK =
      Pattern.compile(
          "%1$s(:?[-=+]|['\"]\\s*,|['\"] (not )?in |['\"][\\])}]\\s*(\\|\\||//|[=!]=))|(\\.get|os\\.getenv|haskey|nzchar)\\(.*%1$s"
              .formatted(INDEX));

  private static final Set<String> TESTS = Set.of("test", "[", "[[");

  private final HandlerSettings handler;
  private final List<Code> parts;
  private final List<VariableUse> uses;
  private final boolean isInherited;

  /** Examines a command and its scripts, which would start with these variables. */
  public ArrayIndexUse(HandlerSettings handler, CommandReading reading, Map<String, String> env) {
    this.handler = handler;
    // A stream handler serves many items.
    this.parts = handler.isStream() ? List.of() : reading.certainCode();
    this.uses =
        parts.stream()
            .flatMap(part -> part.uses().stream())
            .filter(use -> use.name().equals(INDEX))
            .toList();
    this.isInherited = env.containsKey(INDEX);
  }

  /** Returns whether a script reads the variable or asks for an array, and nothing sets it. */
  public boolean isWanted() {
    return (asksForArray() || (!uses.isEmpty() && !isAssignedByScript()))
        && !isInherited
        && !handler.setup().assigns(INDEX)
        && parts.stream()
            .noneMatch(it -> it.origin() == Code.Origin.COMMAND && it.assigned().contains(INDEX))
        && !isTakenFromArgument();
  }

  /**
   * Returns the handler's settings with those for the variable.
   *
   * @param isStrict returns false for a Job of 0.7.0 or earlier, which needs an {@code --array}
   *     line, and runs any item
   */
  public HandlerSettings settings(BooleanSupplier isStrict) {
    if (!isWanted()) {
      return handler;
    }
    boolean strict = isStrict.getAsBoolean();
    HandlerSettings result = handler;
    if (!handler.columns() && (strict || asksForArray())) {
      result = result.with(JobSettings.ARRAY_INDEX, true);
    }
    return strict && isNeeded() ? result.with(JobSettings.NEEDS_ARRAY_INDEX, true) : result;
  }

  /** Such a script has worked without the variable, and may rely on the item's leading zeros. */
  public boolean isTakenFromArgument() {
    List<String> words = uses.stream().map(VariableUse::context).distinct().toList();
    List<String> fallbacks = words.stream().filter(FROM_ARGUMENT.asPredicate()).toList();
    return !fallbacks.isEmpty()
        && (fallbacks.size() == words.size()
            || fallbacks.stream().anyMatch(Pattern.compile(INDEX + ":?=").asPredicate()));
  }

  private boolean isNeeded() {
    return !uses.isEmpty()
        && !isAssignedByScript()
        && uses.stream()
            .noneMatch(use ->
                TESTS.contains(use.program()) || WITH_FALLBACK.matcher(use.context()).find());
  }

  private boolean isAssignedByScript() {
    return parts.stream().anyMatch(part -> part.assigned().contains(INDEX));
  }

  private boolean asksForArray() {
    return parts.stream()
        .flatMap(part -> part.directives().stream())
        .anyMatch(directive -> directive.matches(ARRAY_OPTION));
  }
}
