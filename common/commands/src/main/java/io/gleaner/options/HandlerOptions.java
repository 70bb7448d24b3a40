package io.gleaner.options;

import static io.gleaner.failure.GleanerException.refuseIf;
import static io.gleaner.settings.JobSettings.CLASSPATH;
import static io.gleaner.settings.JobSettings.CONCURRENCY;
import static io.gleaner.settings.JobSettings.HANDLER;
import static io.gleaner.settings.JobSettings.PYTHON;
import static io.gleaner.settings.JobSettings.QUOTE;
import static io.gleaner.settings.JobSettings.SHELL;

import io.gleaner.item.Bytes;
import io.gleaner.placeholder.CommandStyle;
import io.gleaner.platform.RawArguments;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Applier;
import io.gleaner.settings.Settings;
import io.gleaner.settings.SettingsCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import picocli.CommandLine.Parameters;

/**
 * The command, and the options for the settings that workers apply. They are shared by {@code
 * gleaner worker} and {@code gleaner run}.
 */
public class HandlerOptions extends SettingOptions {
  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description =
          "The command to run for each item. It runs in a shell if you give --shell or"
              + " write it as one quoted string. Placeholders: {} is the item, {.} the item"
              + " without its extension, {/} its base name, {//} its folder, {/.} its base name"
              + " without the extension, {#} its number from 1, and {%%} the number of the"
              + " parallel slot that runs it, from 1. Without a placeholder, the item is appended"
              + " as the last argument.")
  private final List<String> command = new ArrayList<>();

  /** Creates the options for all settings that workers apply. */
  public HandlerOptions() {
    this(Set.of());
  }

  /** Creates the options of a command that lacks some of the settings. */
  protected HandlerOptions(Set<Setting<?>> omitted) {
    super(setting -> setting.applier() == Applier.WORKERS && !omitted.contains(setting));
  }

  /**
   * Returns the command's words as Java decoded them in the locale's charset, which may have lost
   * bytes.
   */
  public List<String> decodedCommand() {
    return List.copyOf(command);
  }

  /** Returns the command's words as the original bytes, or an empty list for a Java handler. */
  public List<Bytes> command() {
    return orItem(RawArguments.last(command));
  }

  /**
   * Returns {@code words}, unless {@code --shell} was given without a command. Each item is then
   * itself a command, so the result is the item's placeholder. For {@code --python} without a
   * command, the result is the default interpreter.
   */
  protected List<Bytes> orItem(List<Bytes> words) {
    if (!words.isEmpty()) {
      return words;
    }
    if (values().has(PYTHON)) {
      return List.of(Bytes.utf8(PythonHandler.DEFAULT_INTERPRETER));
    }
    HandlerSettings handler = settings();
    boolean startedPerItem = handler.classpath() == null && handler.handler() == null;
    return handler.style().shell() && startedPerItem && !handler.stdin()
        ? List.of(Bytes.utf8(handler.style().item()))
        : words;
  }

  /** Returns the options that determine how the command's words are interpreted. */
  public CommandStyle style() {
    return settings().style();
  }

  /** Returns the settings that these options describe, without the command. */
  public HandlerSettings settings() {
    Settings values = values();
    // Without a shell, --quote has no effect, so it must not change the identity of the Job.
    return new HandlerSettings(values.get(SHELL) ? values : values.without(QUOTE));
  }

  /**
   * Returns whether Gleaner may choose how many items a worker runs at once. It may not if the user
   * gave {@code -c}, or for a Java handler, which might not be thread-safe.
   */
  public boolean mayShare() {
    Settings values = values();
    return !values.has(CONCURRENCY) && !values.has(CLASSPATH);
  }

  /**
   * Refuses a command line that does not say what to run. The settings are validated separately, by
   * {@link SettingsCheck}.
   *
   * @param how says what to do if there is no command
   */
  public void checkCommand(List<String> words, String how) {
    HandlerSettings handler = settings();
    if (handler.classpath() == null) {
      refuseIf(words.isEmpty(), "What shall run for each item? " + how);
      refuseIf(
          handler.handler() != null && !handler.isStream(),
          "--handler %s names a Java WorkHandler, which needs --handler-classpath; a command can be --handler stream."
              .formatted(handler.handler()));
    }
    if (!values().has(HANDLER)) {
      UnsupportedPlaceholders.refuse(words, handler.style().shell());
    }
  }
}
