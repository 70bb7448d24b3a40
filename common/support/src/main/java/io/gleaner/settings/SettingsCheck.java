package io.gleaner.settings;

import static io.gleaner.settings.JobSettings.CHECKPOINTS;
import static io.gleaner.settings.JobSettings.CHECKPOINT_DIR;
import static io.gleaner.settings.JobSettings.CHUNK;
import static io.gleaner.settings.JobSettings.CLASSPATH;
import static io.gleaner.settings.JobSettings.ENV;
import static io.gleaner.settings.JobSettings.GPU_DEVICES;
import static io.gleaner.settings.JobSettings.HANDLER;
import static io.gleaner.settings.JobSettings.ITEM_DEFAULT;
import static io.gleaner.settings.JobSettings.ITEM_GPUS;
import static io.gleaner.settings.JobSettings.ITEM_TIMEOUT;
import static io.gleaner.settings.JobSettings.LARGEST_FIRST;
import static io.gleaner.settings.JobSettings.LEASE;
import static io.gleaner.settings.JobSettings.LONGEST_FIRST;
import static io.gleaner.settings.JobSettings.MAX_LEASE;
import static io.gleaner.settings.JobSettings.MAX_RETRY_DELAY;
import static io.gleaner.settings.JobSettings.OUTPUT;
import static io.gleaner.settings.JobSettings.PYTHON;
import static io.gleaner.settings.JobSettings.RETRY_DELAY;
import static io.gleaner.settings.JobSettings.SEND;
import static io.gleaner.settings.JobSettings.SEND_INPUT;
import static io.gleaner.settings.JobSettings.SEND_OUTPUT;
import static io.gleaner.settings.JobSettings.SHELL;
import static io.gleaner.settings.JobSettings.SPECULATE;
import static io.gleaner.settings.JobSettings.STDIN;
import static io.gleaner.settings.JobSettings.WARN_SIGNAL;
import static io.gleaner.settings.JobSettings.WHEN_NEWER;
import static io.gleaner.settings.JobSettings.WORKDIR;

import io.gleaner.failure.GleanerException;
import io.gleaner.placeholder.PathTemplate;
import io.gleaner.resources.GpuDevices;
import java.util.List;
import java.util.function.BiConsumer;

/**
 * Validates a Job's settings, however they were given. It applies the rules of each declaration,
 * and then the rules that involve several settings or the command.
 */
public final class SettingsCheck {
  private static final String OWN_VARIABLES =
      "GLEANER_(JOB|ITEM_INDEX|ATTEMPT|FENCING_TOKEN|OUTPUT|WORKER|SLOT|MORE|CHECKPOINT)";
  private static final String FOR_EACH_ITEM =
      "is for a command that is started for each item: a stream or Java handler ";

  private final Settings settings;
  private final HandlerSettings handler;
  private final List<String> command;
  private final Naming naming;
  private final BiConsumer<String, String> invalid;

  private SettingsCheck(
      Settings settings, List<String> command, Naming naming, BiConsumer<String, String> invalid) {
    this.settings = settings;
    this.handler = new HandlerSettings(settings);
    this.command = command;
    this.naming = naming;
    this.invalid = invalid;
  }

  /**
   * Reports each problem of the settings.
   *
   * @param command the command for each item; empty if there is none or it is not known
   * @param invalid receives a setting's name, and a phrase that completes a sentence about it
   */
  public static void run(
      Settings settings, List<String> command, Naming naming, BiConsumer<String, String> invalid) {
    SettingsCheck check = new SettingsCheck(settings, command, naming, invalid);
    JobSettings.all().forEach(check::checkValue);
    check.checkPython();
    check.checkJavaHandler();
    check.checkCommand();
    check.checkOutput();
    check.checkEnvironment();
    check.checkContainer();
    check.checkSentInputs();
    check.checkSoftware();
    check.checkRetries();
    check.checkLeases();
    check.checkCheckpoints();
    check.checkItemSizes();
    check.checkItemDefaults();
    check.checkOrder();
    check.checkDiscarding();
  }

  private <T> void checkValue(Setting<T> setting) {
    String placeholder = settings.placeholder(setting);
    if (placeholder != null) {
      if (!ItemValue.hasPlaceholder(placeholder) || placeholder.contains("{%}")) {
        refuse(setting, "needs a placeholder for a column or a field, such as '{size}'.");
      }
    } else if (settings.has(setting)) {
      setting.check(settings.get(setting), problem -> refuse(setting, problem));
    }
  }

  private void checkDiscarding() {
    if (!settings.get(JobSettings.DISCARD_RESULTS)) {
      return;
    }
    for (Setting<?> other : List.of(JobSettings.OUTPUT, JobSettings.WHEN_NEWER)) {
      if (settings.has(other)) {
        refuse(
            other,
            "needs the Job's results, so it cannot be combined with %s."
                .formatted(naming.of(JobSettings.DISCARD_RESULTS)));
      }
    }
    if (settings.get(JobSettings.PLANNED)) {
      refuse(
          JobSettings.DISCARD_RESULTS,
          "cannot be used for a Job that is refreshed, because a refresh compares results. To start such a Job anew, use %s."
              .formatted(
                  naming == Naming.METHOD
                      ? "redoAll() without refresh()"
                      : "--redo-all without --refresh"));
    }
  }

  private void checkPython() {
    if (!settings.has(PYTHON)) {
      return;
    }
    if (settings.has(HANDLER) || settings.has(CLASSPATH) || settings.has(WORKDIR)) {
      refuse(
          PYTHON,
          "cannot be combined with %s, %s or %s."
              .formatted(naming.of(HANDLER), naming.of(CLASSPATH), naming.of(WORKDIR)));
    }
    if (settings.get(SHELL) || command.contains("{}")) {
      refuse(
          PYTHON,
          "needs a command that names only the interpreter, as in: --python tasks:resize -- venv/bin/python");
    }
  }

  private void checkJavaHandler() {
    if (!settings.has(CLASSPATH)) {
      return;
    }
    if (!command.isEmpty()) {
      refuse(CLASSPATH, "names a Java handler: give that or a command, not both.");
    }
    String inside = "is for commands: a Java handler runs inside the worker";
    if (settings.get(SHELL)) {
      refuse(SHELL, inside + ".");
    }
    if (settings.has(WORKDIR)) {
      refuse(WORKDIR, inside + ".");
    }
    if (handler.usesContainer()) {
      refuse(JobSettings.CONTAINER, inside + ".");
    }
    if (handler.resources().usesGpus()) {
      refuse(ITEM_GPUS, inside + ", and shares its GPUs.");
    }
    if (!handler.setup().variables().isEmpty()) {
      refuse(ENV, inside + ", and shares its environment.");
    }
  }

  private void checkCommand() {
    if (settings.has(WORKDIR) && (settings.has(HANDLER) || settings.has(OUTPUT))) {
      refuse(
          WORKDIR,
          "cannot be combined with %s or %s: use cd in the command instead."
              .formatted(naming.of(HANDLER), naming.of(OUTPUT)));
    }
    if (handler.stdin() && isLongRunning()) {
      refuse(STDIN, FOR_EACH_ITEM + "receives its items directly.");
    }
  }

  private void checkOutput() {
    OutputSettings output = handler.output();
    if (output == null) {
      checkWithoutOutput();
    } else if (isLongRunning()) {
      refuse(OUTPUT, FOR_EACH_ITEM + "must write its own files.");
    } else {
      output.validate().ifPresent(problem -> refuse(OUTPUT, problem));
    }
  }

  private void checkWithoutOutput() {
    if (settings.has(WHEN_NEWER) && !settings.get(JobSettings.PLANNED)) {
      refuse(
          WHEN_NEWER,
          "compares a file with what %1$s names, so it needs %1$s too, such as '{.}.jpg'."
              .formatted(naming.of(OUTPUT)));
    }
    if (settings.get(SEND_OUTPUT)) {
      refuse(SEND_OUTPUT, "needs %s, which names the file to send.".formatted(naming.of(OUTPUT)));
    }
    // If items have columns, {output} may be a column. After a dollar sign, it is a shell variable.
    String words = String.join(" ", command).replace("$" + OutputSettings.PLACE, "");
    if (!isLongRunning() && !handler.columns() && words.contains(OutputSettings.PLACE)) {
      refuse(
          OUTPUT,
          "is missing, though the command has {output}: name that file, such as '{.}.jpg'.");
    }
  }

  private void checkEnvironment() {
    if (!settings.get(GPU_DEVICES).isEmpty() && !handler.resources().usesGpus()) {
      refuse(GPU_DEVICES, "needs the number of GPUs that each item uses.");
    }
    for (String variable : handler.setup().variables()) {
      String name = variable.split("=", 2)[0];
      if (!name.matches("[A-Za-z_][\\w.-]*")) {
        refuse(ENV, "has '%s', which is not a variable's name.".formatted(name));
      } else if (variable.indexOf('\0') >= 0) {
        refuse(ENV, "has a NUL character in the value of %s.".formatted(name));
      } else if (handler.resources().usesGpus() && GpuDevices.AMD_VARIABLES.contains(name)) {
        refuse(
            ENV,
            "cannot give %1$s a value, because Gleaner chooses each item's GPUs. To have it set on NVIDIA's GPUs too, write --env %1$s."
                .formatted(name));
      } else if (name.matches(OWN_VARIABLES)
          || (handler.resources().usesGpus() && GpuDevices.VARIABLES.contains(name))) {
        refuse(ENV, "cannot set %s, which Gleaner sets for each item.".formatted(name));
      }
    }
  }

  private void checkContainer() {
    for (Setting<?> detail : List.of(JobSettings.CONTAINER_ENGINE, JobSettings.CONTAINER_ARG)) {
      if (settings.has(detail) && !handler.usesContainer()) {
        refuse(detail, "needs %s too.".formatted(naming.of(JobSettings.CONTAINER)));
      }
    }
  }

  private void checkSentInputs() {
    for (String input : settings.get(SEND_INPUT)) {
      if (input.contains("{%}")) {
        refuse(SEND_INPUT, "must not have {%}: an item may run in any slot.");
      } else if (!new PathTemplate(input, handler.columns()).hasPlaceholder()) {
        refuse(
            SEND_INPUT,
            "must contain a placeholder for the item, such as '{}'. Use %s for a file that all items need."
                .formatted(naming.of(SEND)));
      }
    }
  }

  private void checkSoftware() {
    if (!handler.hasSoftware()) {
      return;
    }
    if (handler.usesContainer()) {
      refuse(
          JobSettings.SOFTWARE,
          "cannot be combined with %s: put the software into the image."
              .formatted(naming.of(JobSettings.CONTAINER)));
    }
    if (settings.has(CLASSPATH)) {
      refuse(JobSettings.SOFTWARE, "is for commands: a Java handler runs inside the worker.");
    }
    if (handler.setup().variables().stream().anyMatch(variable -> variable.startsWith("PATH="))) {
      refuse(
          ENV,
          "cannot give PATH a value, because that would hide the programs of %s."
              .formatted(naming.of(JobSettings.SOFTWARE)));
    }
  }

  private void checkRetries() {
    if (settings.has(MAX_RETRY_DELAY)
        && settings.get(MAX_RETRY_DELAY).compareTo(settings.get(RETRY_DELAY)) < 0) {
      refuse(MAX_RETRY_DELAY, "must not be shorter than the first retry delay.");
    }
  }

  private void checkCheckpoints() {
    if (settings.get(CHECKPOINTS) && settings.get(SPECULATE)) {
      refuse(
          CHECKPOINTS,
          "cannot be combined with %s: two attempts at one item would write to the same folder."
              .formatted(naming.of(SPECULATE)));
    }
    if (settings.has(CHECKPOINT_DIR) && !settings.get(CHECKPOINTS)) {
      refuse(CHECKPOINT_DIR, "needs %s too.".formatted(naming.of(CHECKPOINTS)));
    }
    if (warnsBeforeStart(settings)) {
      refuse(
          WARN_SIGNAL,
          "needs a duration that is shorter than %s.".formatted(naming.of(ITEM_TIMEOUT)));
    }
  }

  /** Returns whether the warning of an item's timeout would be due before the item has run. */
  public static boolean warnsBeforeStart(Settings settings) {
    return settings.has(WARN_SIGNAL)
        && settings.getOrNull(ITEM_TIMEOUT) != null
        && settings.get(WARN_SIGNAL).lead().compareTo(settings.get(ITEM_TIMEOUT)) >= 0;
  }

  private void checkItemSizes() {
    String problem = "cannot be used when each item has its own CPUs, memory or GPUs.";
    if (handler.hasItemSizes() && settings.get(SPECULATE)) {
      refuse(SPECULATE, problem);
    }
    if (handler.hasItemSizes() && settings.has(CHUNK) && settings.get(CHUNK) > 0) {
      refuse(CHUNK, problem);
    }
  }

  private void checkItemDefaults() {
    for (String entry : settings.get(ITEM_DEFAULT)) {
      if (ItemSetting.ALL.stream().noneMatch(target -> entry.startsWith(target.name() + "="))) {
        refuse(
            ITEM_DEFAULT,
            "has '%s', but must give cpus, memory, gpus or timeout a value, as in memory=2G."
                .formatted(entry));
      }
    }
    ItemSetting.ALL.forEach(this::checkItemDefault);
  }

  private void checkItemDefault(ItemSetting<?> target) {
    String text = target.defaultIn(settings);
    if (text == null) {
      return;
    }
    if (!settings.isPerItem(target.setting())) {
      refuse(
          ITEM_DEFAULT,
          "has a value for %s, which needs a placeholder in %s."
              .formatted(target.name(), naming.of(target.setting())));
    }
    try {
      target.apply(settings, text);
    } catch (GleanerException e) {
      refuse(ITEM_DEFAULT, "has a wrong value for %s: %s".formatted(target.name(), e.getMessage()));
    }
  }

  private void checkOrder() {
    if (settings.has(LONGEST_FIRST) && settings.has(LARGEST_FIRST)) {
      refuse(
          LONGEST_FIRST,
          "cannot be combined with %s: give one of them.".formatted(naming.of(LARGEST_FIRST)));
    }
    for (Setting<String> order : List.of(LONGEST_FIRST, LARGEST_FIRST)) {
      if (settings.has(order) && !ItemValue.hasPlaceholder(settings.get(order))) {
        refuse(order, "needs a placeholder, such as '{}' for the item or '{name}' for a column.");
      }
      if (settings.has(order) && settings.has(CHUNK) && settings.get(CHUNK) > 0) {
        refuse(
            CHUNK,
            "cannot be combined with %s, which hands out items one by one."
                .formatted(naming.of(order)));
      }
    }
  }

  private void checkLeases() {
    if (settings.has(LEASE)
        && settings.has(MAX_LEASE)
        && settings.get(MAX_LEASE).compareTo(settings.get(LEASE)) < 0) {
      refuse(MAX_LEASE, "must not be shorter than %s.".formatted(naming.of(LEASE)));
    }
  }

  /** Returns whether one process or object handles many items. */
  private boolean isLongRunning() {
    return handler.classpath() != null || handler.handler() != null;
  }

  private void refuse(Setting<?> setting, String problem) {
    invalid.accept(naming.of(setting), problem);
  }
}
