package io.gleaner.coordinator.job.policy;

import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import java.util.Optional;

/**
 * The rule of {@code --longest-first} or {@code --largest-first}, which gives each item a weight.
 *
 * @param bySize whether the template names a file, whose size is the weight
 * @param columns whether the items are read as columns
 */
public record StartOrder(String template, boolean bySize, boolean columns) {
  /** Returns the rule that the settings ask for, or nothing if items start in the input's order. */
  public static Optional<StartOrder> of(Settings settings, boolean columns) {
    boolean bySize = settings.has(JobSettings.LARGEST_FIRST);
    return Optional.ofNullable(settings.getOrNull(setting(bySize)))
        .map(template -> new StartOrder(template, bySize, columns));
  }

  /** Returns the setting that asks for this rule. */
  Settings settings() {
    return Settings.NONE.with(setting(bySize), template);
  }

  private static Setting<String> setting(boolean bySize) {
    return bySize ? JobSettings.LARGEST_FIRST : JobSettings.LONGEST_FIRST;
  }

  /** Returns the rule as it is written on the command line. */
  @Override
  public String toString() {
    return "%s '%s'".formatted(setting(bySize), template);
  }
}
