package io.gleaner.options;

import io.gleaner.failure.GleanerException;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Visibility;
import io.gleaner.settings.SettingType;
import io.gleaner.settings.Settings;
import io.gleaner.settings.SettingsCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Stack;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParameterException;

/**
 * A picocli mixin with an option for each of some settings. The user object of each option is its
 * {@link Setting}.
 */
public abstract class SettingOptions {
  @Mixin private final CommandSpec flags = CommandSpec.create();

  /** The values that follow from other options or from the command. They override the flags. */
  private Settings implied = Settings.NONE;

  private final List<Setting<?>> taken = new ArrayList<>();

  /** Creates the options for those of {@link JobSettings} that the command offers. */
  protected SettingOptions(Predicate<Setting<?>> offered) {
    for (Setting<?> setting : JobSettings.all()) {
      if (offered.test(setting)) {
        flags.addOption(option(setting));
      }
    }
  }

  /** Returns the values that were given as flags or have been {@link #set}. */
  public final Settings values() {
    Settings values = typed(flags).withAll(implied);
    for (Setting<?> setting : taken) {
      values = values.without(setting);
    }
    return values;
  }

  /** Returns a setting's value, and removes it from the values because the caller applies it. */
  public final <T> @Nullable T take(Setting<T> setting) {
    T value = values().getOrNull(setting);
    taken.add(setting);
    return value;
  }

  /** Gives a setting a value, whatever its flag says. */
  public final <T> void set(Setting<T> setting, T value) {
    implied = implied.with(setting, value);
  }

  /** Gives a setting a value, unless it has been given one. */
  public final <T> void setIfAbsent(Setting<T> setting, T value) {
    if (!values().has(setting)) {
      set(setting, value);
    }
  }

  /** Throws the usage error for a problem that {@link SettingsCheck} has found in a flag. */
  @SuppressWarnings("DoNotCallSuggester") // It is the callback of a check.
  public static void refuse(String flag, String problem) {
    throw GleanerException.configuration(flag + " " + problem);
  }

  /** Returns the settings that the user has typed for a command that has been parsed. */
  static Settings typed(CommandSpec command) {
    Settings values = Settings.NONE;
    for (OptionSpec option : command.options()) {
      if (option.userObject() instanceof Setting<?> setting && !texts(option).isEmpty()) {
        values = values.withAll(setting.fromArguments(texts(option)));
      }
    }
    return values;
  }

  private static List<String> texts(OptionSpec option) {
    return option.parameterConsumer() == null
        ? option.stringValues()
        : Objects.requireNonNullElse(option.getValue(), List.of());
  }

  /** Takes the next argument even if it looks like one of Gleaner's options, as --env does. */
  @SuppressWarnings("JdkObsolete") // The type is picocli's choice.
  private static void takeVerbatim(Stack<String> arguments, ArgSpec argument, CommandSpec command) {
    OptionSpec option = (OptionSpec) argument;
    if (arguments.isEmpty() || arguments.peek().equals("--")) {
      throw new ParameterException(command.commandLine(), option.longestName() + " needs a value.");
    }
    option.setValue(Stream.concat(texts(option).stream(), Stream.of(arguments.pop())).toList());
  }

  private static OptionSpec option(Setting<?> setting) {
    SettingType<?> type = setting.type();
    OptionSpec.Builder option =
        OptionSpec.builder(setting.flags().toArray(String[]::new))
            .userObject(setting)
            .description(setting.help().toArray(String[]::new))
            .hidden(setting.visibility() != Visibility.HELP);
    if (type.equals(SettingType.SWITCH)) {
      return option.type(boolean.class).build();
    }
    if (setting.equals(JobSettings.CONTAINER_ARG)) {
      option.parameterConsumer(SettingOptions::takeVerbatim);
    }
    // The converter lets picocli report a malformed value while it parses, with the option's name.
    ITypeConverter<?> converter = text -> Converters.read(text, it -> checked(setting, it));
    return option
        .paramLabel(setting.label())
        .type(type.isRepeatable() ? List.class : String.class)
        .auxiliaryTypes(String.class)
        .converters(converter)
        .build();
  }

  private static String checked(Setting<?> setting, String text) {
    setting.fromArguments(List.of(text));
    return text;
  }
}
