package io.gleaner.retry;

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Decides from its exit code what happens after a failed attempt. The first matching rule applies.
 * If no rule matches, the action is {@link FailureAction#COUNT}.
 */
public record FailurePolicy(List<FailureRule> rules) {
  /** The policy without rules, under which every failed attempt counts. */
  public static final FailurePolicy NONE = new FailurePolicy(List.of());

  /** Parses the format that {@link #toString} produces. */
  public static FailurePolicy parse(String text) {
    return text.isEmpty()
        ? NONE
        : new FailurePolicy(Arrays.stream(text.split(" ")).map(FailureRule::parse).toList());
  }

  /** Returns the action for an attempt that failed with this exit code. */
  public FailureAction of(int exitCode) {
    return rule(exitCode).map(FailureRule::action).orElse(FailureAction.COUNT);
  }

  /**
   * Returns how long the Job pauses after an attempt that failed with this exit code, or 0 for no
   * pause.
   */
  public long pauseMillis(int exitCode) {
    return rule(exitCode).map(rule -> rule.pause().toMillis()).orElse(0L);
  }

  /** Returns true if a rule matches this exit code. */
  public boolean hasRuleFor(int exitCode) {
    return rule(exitCode).isPresent();
  }

  /** Returns true if any rule can pause the Job. */
  public boolean pauses() {
    return rules.stream().anyMatch(rule -> rule.action() == FailureAction.WAIT);
  }

  /** Returns true if any rule {@linkplain FailureAction#stopsOtherItems stops other items}. */
  public boolean mayStopOtherItems() {
    return rules.stream().anyMatch(rule -> rule.action().stopsOtherItems());
  }

  private Optional<FailureRule> rule(int exitCode) {
    return rules.stream().filter(rule -> rule.matches(exitCode)).findFirst();
  }

  /** Returns the rules separated by spaces, or an empty string if there are none. */
  @Override
  public String toString() {
    return rules.stream().map(FailureRule::toString).collect(Collectors.joining(" "));
  }
}
