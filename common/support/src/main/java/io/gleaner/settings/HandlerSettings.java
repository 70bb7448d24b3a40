package io.gleaner.settings;

import static io.gleaner.settings.JobSettings.AS_MANY_AS_FIT;
import static io.gleaner.settings.JobSettings.ATTENDED_DRAIN;
import static io.gleaner.settings.JobSettings.CHECKPOINTS;
import static io.gleaner.settings.JobSettings.CHECKPOINT_DIR;
import static io.gleaner.settings.JobSettings.CLASSPATH;
import static io.gleaner.settings.JobSettings.COLUMNS;
import static io.gleaner.settings.JobSettings.CONCURRENCY;
import static io.gleaner.settings.JobSettings.DRAIN;
import static io.gleaner.settings.JobSettings.ENV;
import static io.gleaner.settings.JobSettings.GPU_DEVICES;
import static io.gleaner.settings.JobSettings.GRACE;
import static io.gleaner.settings.JobSettings.HANDLER;
import static io.gleaner.settings.JobSettings.ITEM_CPUS;
import static io.gleaner.settings.JobSettings.ITEM_DURATION;
import static io.gleaner.settings.JobSettings.ITEM_GPUS;
import static io.gleaner.settings.JobSettings.ITEM_MEMORY;
import static io.gleaner.settings.JobSettings.ITEM_TIMEOUT;
import static io.gleaner.settings.JobSettings.ITEM_USE;
import static io.gleaner.settings.JobSettings.KNOWN_KEYS;
import static io.gleaner.settings.JobSettings.LEAST_SIZE;
import static io.gleaner.settings.JobSettings.LINGER;
import static io.gleaner.settings.JobSettings.MAX_CONCURRENCY;
import static io.gleaner.settings.JobSettings.MAX_RESULT;
import static io.gleaner.settings.JobSettings.OUTPUT;
import static io.gleaner.settings.JobSettings.PYTHON;
import static io.gleaner.settings.JobSettings.QUOTE;
import static io.gleaner.settings.JobSettings.REPLACE;
import static io.gleaner.settings.JobSettings.SCRATCH_FOLDER;
import static io.gleaner.settings.JobSettings.SEND;
import static io.gleaner.settings.JobSettings.SEND_INPUT;
import static io.gleaner.settings.JobSettings.SEND_OUTPUT;
import static io.gleaner.settings.JobSettings.SHELL;
import static io.gleaner.settings.JobSettings.STDIN;
import static io.gleaner.settings.JobSettings.WARN_SIGNAL;
import static io.gleaner.settings.JobSettings.WHEN_NEWER;
import static io.gleaner.settings.JobSettings.WORKDIR;
import static io.gleaner.settings.JobSettings.WORKER_CPUS;
import static io.gleaner.settings.JobSettings.WORKER_MEMORY;

import io.gleaner.config.SizeLimits;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.Size;
import io.gleaner.placeholder.CommandStyle;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.placeholder.PathTemplate;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.ItemResources.Resource;
import io.gleaner.settings.Setting.Applier;
import java.io.File;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a worker runs its items. Any of them can be read with {@link #get}; the
 * other accessors are shorthands, or combine several settings.
 *
 * @param values the settings that differ from their defaults
 */
public record HandlerSettings(Settings values) {
  /** The settings of a worker that was given no options. */
  public static final HandlerSettings DEFAULT = new HandlerSettings(Settings.NONE);

  /**
   * The {@link #handler} value for a stream handler: a command that is started once per slot and
   * then receives one item after another.
   */
  public static final String STREAM = "stream";

  /**
   * Drops the values that equal their defaults, so that settings with the same effect are equal.
   */
  public HandlerSettings {
    values = values.withoutDefaults();
  }

  /** Returns the value of a setting that has a default. */
  public <T> T get(Setting<T> setting) {
    return values.get(setting);
  }

  /** Returns a copy in which the setting has this value. */
  public <T> HandlerSettings with(Setting<T> setting, T value) {
    return new HandlerSettings(values.with(setting, value));
  }

  /** Returns a copy in which a text with placeholders gives each item its own value. */
  public HandlerSettings withPlaceholder(Setting<?> setting, String text) {
    return new HandlerSettings(values.withPlaceholder(setting, text));
  }

  /** Returns the number of items that the worker runs at once. */
  public int concurrency() {
    return get(CONCURRENCY);
  }

  /** Returns whether each item is written to the command's standard input. */
  public boolean stdin() {
    return get(STDIN);
  }

  /** Returns whether each item is read as {@link io.gleaner.item.Columns}. */
  public boolean columns() {
    return get(COLUMNS);
  }

  /** Returns the time limit for one attempt at an item, or null for no limit. */
  public @Nullable Duration itemTimeout() {
    return values.getOrNull(ITEM_TIMEOUT);
  }

  /** Returns the signal that warns a command before it is stopped, or null for none. */
  public @Nullable WarnSignal warnSignal() {
    return values.getOrNull(WARN_SIGNAL);
  }

  /** Returns the time between SIGTERM and SIGKILL. */
  public Duration grace() {
    return get(GRACE);
  }

  /** Returns how long running items may continue after the worker has been asked to stop. */
  public Duration drain() {
    return get(DRAIN);
  }

  /** Returns how long background processes may keep running after the command has exited. */
  public Duration linger() {
    return get(LINGER);
  }

  /** Returns the maximum size of an item's output in bytes, or {@link SizeLimits#UNLIMITED}. */
  public long maxResult() {
    return get(MAX_RESULT);
  }

  /** Returns the jars and folders of a Java handler, or null for a command. */
  public @Nullable String classpath() {
    return values.getOrNull(CLASSPATH);
  }

  /**
   * Returns the entries of a Java handler's class path. As for {@code java}, an entry such as
   * {@code lib/*} stands for the jars that the folder has now.
   */
  public List<String> classpathEntries() {
    String text = classpath();
    return text == null
        ? List.of()
        : Stream.of(text.split(File.pathSeparator, -1)).flatMap(HandlerSettings::jarsOf).toList();
  }

  private static Stream<String> jarsOf(String entry) {
    if (!entry.equals("*") && !entry.endsWith("/*")) {
      return Stream.of(entry);
    }
    String folder = entry.substring(0, entry.length() - 1);
    String[] names =
        new File(folder + ".").list((parent, name) -> name.matches("(?s).*\\.(jar|JAR)"));
    return names == null ? Stream.of(entry) : Stream.of(names).sorted().map(folder::concat);
  }

  /**
   * Returns the name of the Java handler to use, {@link #STREAM} or a {@link PythonHandler}, or
   * null if none was given.
   */
  public @Nullable String handler() {
    return values.has(PYTHON) ? PythonHandler.NAMED + get(PYTHON) : values.getOrNull(HANDLER);
  }

  /** Returns the file that the command writes for each item, or null if there is none. */
  public @Nullable OutputSettings output() {
    return values.has(OUTPUT)
        ? new OutputSettings(
            get(OUTPUT), get(WHEN_NEWER), columns(), get(SEND_OUTPUT), get(JobSettings.PLANNED))
        : null;
  }

  /** Returns the paths of an item's output and inputs, with their placeholders. */
  public List<String> pathTemplates() {
    return Stream.of(
            Stream.ofNullable(values.getOrNull(OUTPUT)),
            get(WHEN_NEWER).stream(),
            get(SEND_INPUT).stream())
        .flatMap(paths -> paths)
        .toList();
  }

  /** Returns whether a command or one of its paths uses the item's number. */
  public boolean usesNumber(List<Bytes> command) {
    return Stream.concat(command.stream().map(Bytes::text), pathTemplates().stream())
        .anyMatch(text -> text.contains("{#}"));
  }

  /** Returns how the command's words are interpreted. */
  public CommandStyle style() {
    String replace = values.has(REPLACE) ? get(REPLACE) : null;
    return new CommandStyle(
        get(SHELL), get(QUOTE), replace, values.getOrNull(WORKDIR), get(ITEM_USE));
  }

  /**
   * Returns the column names that some items are known to have. An item fails if it lacks one that
   * the command uses.
   */
  public Set<String> keys() {
    return Set.copyOf(get(KNOWN_KEYS));
  }

  /** Returns the CPUs, memory and GPUs that all items need. An amount that is per item is 0. */
  public ItemResources resources() {
    Set<Resource> perItem = EnumSet.allOf(Resource.class);
    perItem.removeIf(resource -> !values.isPerItem(settingOf(resource)));
    Size worker =
        new Size(Math.round(get(WORKER_CPUS) * ItemResources.PARTS), get(WORKER_MEMORY), 0);
    return new ItemResources(
        get(ITEM_CPUS), get(ITEM_MEMORY), get(ITEM_GPUS), get(GPU_DEVICES), perItem, worker);
  }

  private static Setting<?> settingOf(Resource resource) {
    return switch (resource) {
      case CPUS -> ITEM_CPUS;
      case MEMORY -> ITEM_MEMORY;
      case GPUS -> ITEM_GPUS;
    };
  }

  /** Returns whether each item has its own amount of CPUs, memory or GPUs. */
  public boolean hasItemSizes() {
    return !resources().perItem().isEmpty();
  }

  /**
   * Returns whether workers choose their items by what these need, instead of taking them in the
   * queue's order.
   */
  public boolean usesBacklog() {
    return hasItemSizes() || values.has(ITEM_DURATION);
  }

  /** Returns a reader of each item's needs. The settings must be valid. */
  public ItemNeeds needs() {
    return new ItemNeeds(this);
  }

  /**
   * Returns a copy for a worker whose items may reserve the CPUs and memory of {@code capacity},
   * and that takes only items of at least the size {@code least}.
   */
  public HandlerSettings forWorker(Size capacity, Size least) {
    return with(WORKER_CPUS, (double) capacity.milliCpus() / ItemResources.PARTS)
        .with(WORKER_MEMORY, capacity.memoryBytes())
        .with(LEAST_SIZE, least);
  }

  /** Returns the resources and environment variables of each item. */
  public ItemSetup setup() {
    return ItemSetup.of(resources(), get(ENV), get(AS_MANY_AS_FIT));
  }

  /** Returns whether commands run in containers that the worker starts. */
  public boolean usesContainer() {
    return values.has(JobSettings.CONTAINER);
  }

  /** Returns whether commands run with a folder of software. */
  public boolean hasSoftware() {
    return values.has(JobSettings.SOFTWARE);
  }

  /** Returns whether a worker may have to prepare its host before it takes items. */
  public boolean needsPreparation() {
    return hasSoftware() || usesContainer();
  }

  /** Returns the files that are copied to workers on other machines. */
  public SendSettings send() {
    return new SendSettings(
        get(SEND),
        get(SEND_INPUT),
        columns(),
        !get(SCRATCH_FOLDER),
        PythonHandler.isPickled(handler()));
  }

  /**
   * Returns whether the command is a stream handler, which keeps running and receives one item
   * after another.
   */
  public boolean isStream() {
    return (classpath() == null && Objects.equals(handler(), STREAM)) || isPython();
  }

  /** Returns whether the handler is a Python function, and the command is its interpreter. */
  public boolean isPython() {
    return classpath() == null && PythonHandler.is(handler());
  }

  /**
   * Returns the most bytes of output that travel inside a result; more go to a file. A user who
   * sets a limit expects output of that size, and a filter prints about as much as it reads.
   */
  public int inlineBytes() {
    boolean larger = maxResult() != SizeLimits.UNLIMITED || stdin();
    return larger ? (int) Math.min(maxResult(), SizeLimits.MAX_INLINE_BYTES) : SizeLimits.DEFAULT;
  }

  /** Returns whether one worker can run this many items at once. */
  public boolean fitsInOneWorker(int slots) {
    return slots <= MAX_CONCURRENCY;
  }

  /** How many items a {@link Chunk} should have for such a handler. */
  public int chunk() {
    if (usesBacklog()) {
      return 0;
    }
    return classpath() == null && handler() == null ? Chunk.COMMAND_SIZE : Chunk.SIZE;
  }

  /**
   * Combines a command's words with these settings, so that its placeholders can be expanded. A
   * Java handler has no words.
   */
  public CommandWords words(List<Bytes> command) {
    return CommandWords.of(command, stdin() || isStream(), columns(), style(), keys());
  }

  /** Returns whether a command may have a count that could be taken for a column. */
  public boolean mayHaveCounts(List<Bytes> command) {
    return columns() && !isStream() && words(command).mayHaveCounts();
  }

  /**
   * Checks the command, its variables and the output file name against the Job's first item, and
   * returns any warnings.
   *
   * @param isStrict see {@link CommandWords#checkNames}
   * @throws io.gleaner.failure.GleanerException a configuration error, if they refer to a column
   *     that does not exist
   */
  public List<String> checkFirst(List<Bytes> command, Bytes item, BooleanSupplier isStrict) {
    // A refresh could give up good results for a command that fails every item.
    GleanerException.refuseIf(
        get(JobSettings.PLANNED)
            && output() == null
            && !isStream()
            && command.stream()
                .anyMatch(word -> word.text().replace("${", "").contains(OutputSettings.PLACE))
            && CommandWords.keysAmong(List.of("output"), item).isEmpty(),
        "The command has {output}, but no --output names the file that it stands for.");
    List<String> warnings =
        new ArrayList<>(words(command).check(item, () -> !isStream() && isStrict.getAsBoolean()));
    if (columns() && !isStream()) {
      Stream.concat(setup().values(), Stream.ofNullable(style().workdir()).map(Bytes::utf8))
          .forEach(value ->
              warnings.addAll(
                  CommandWords.of(List.of(value), true, true)
                      .withKeys(keys())
                      .check(item, isStrict)));
    }
    pathTemplates().forEach(path -> new PathTemplate(path, columns()).check(item, keys()));
    GleanerException.refuseIf(
        get(JobSettings.NEEDS_ARRAY_INDEX) && ArrayIndex.of(item).isEmpty(),
        "The first item is not a whole number, but " + ArrayIndex.NEEDED);
    // Placeholders are not expanded in a stream handler's command, so the warnings do not apply.
    return isStream() ? List.of() : warnings;
  }

  /**
   * Returns a copy with the default drain time of a run, which gives a warned command its time to
   * save.
   */
  public HandlerSettings withAttendedDrain() {
    WarnSignal warning = warnSignal();
    return with(DRAIN, warning == null ? ATTENDED_DRAIN : warning.lead());
  }

  /** Returns a copy that runs a different number of items at once. */
  public HandlerSettings withConcurrency(int items) {
    return with(CONCURRENCY, items).with(AS_MANY_AS_FIT, false);
  }

  /**
   * Returns a copy with which each worker runs as many items at once as fit on its own machine, or
   * one per processor if the items' needs are not stated.
   */
  public HandlerSettings withAsManyAsFit() {
    return with(AS_MANY_AS_FIT, true);
  }

  /**
   * Returns a copy whose concurrency fits into the CPUs, memory and GPUs of this process. Throws a
   * configuration error if not even one item fits.
   */
  public HandlerSettings fittedToThisMachine(Map<String, String> env, Consumer<String> warning) {
    if (!get(AS_MANY_AS_FIT) && !resources().isStated()) {
      return this;
    }
    Capacity capacity = Capacity.of(resources(), env);
    if (!get(AS_MANY_AS_FIT)) {
      return withConcurrency(capacity.fit(concurrency(), warning));
    }
    int slots = capacity.defaultSlots(MAX_CONCURRENCY);
    while (slots > 1 && !fitsInOneWorker(slots)) {
      slots--;
    }
    return withConcurrency(slots);
  }

  /** Returns a copy with the column names that some items are known to have. */
  public HandlerSettings withKeys(Set<String> known) {
    return with(KNOWN_KEYS, known.stream().sorted().toList());
  }

  /**
   * Returns the column names that braces in a command, its folder, its files and its variables
   * could mean.
   */
  public Set<String> columnNames(List<Bytes> command) {
    return CommandWords.namesIn(textsWithPlaceholders(command));
  }

  /** Returns a command's words, followed by its folder, its files and its variables' values. */
  public List<Bytes> textsWithPlaceholders(List<Bytes> command) {
    Stream<String> paths =
        Stream.concat(Stream.ofNullable(style().workdir()), pathTemplates().stream());
    return Stream.of(command.stream(), paths.map(Bytes::utf8), setup().values())
        .flatMap(some -> some)
        .toList();
  }

  /**
   * Returns a copy for workers that do not share the run's folder: they fetch the files that are
   * sent, and send each output file with its result. Throws a configuration error if the output
   * settings do not allow that.
   */
  public HandlerSettings sendingOutput() {
    HandlerSettings sending = with(SCRATCH_FOLDER, !send().isEmpty());
    OutputSettings output = output();
    if (output == null) {
      return sending;
    }
    output.requireSendable();
    return sending.with(SEND_OUTPUT, true);
  }

  /**
   * Returns a copy for workers whose working folder does not last. They keep checkpoints in the
   * given folder, unless the user has named an absolute one.
   */
  public HandlerSettings keepingCheckpointsIn(String folder) {
    return get(CHECKPOINTS) && !get(CHECKPOINT_DIR).startsWith("/")
        ? with(CHECKPOINT_DIR, folder)
        : this;
  }

  /** Returns a copy whose checkpoints belong to this folder instead of the worker's own. */
  public HandlerSettings workingFor(String folder) {
    return get(CHECKPOINTS) ? with(JobSettings.RUN_FOLDER, folder) : this;
  }

  /**
   * Returns a copy whose class path or Python source has a new path, because its files were copied.
   */
  public HandlerSettings withPaths(UnaryOperator<String> relocation) {
    Settings moved = withPythonAsHandler();
    if (moved.has(CLASSPATH)) {
      moved = moved.with(CLASSPATH, relocation.apply(moved.get(CLASSPATH)));
    }
    if (isPython()) {
      moved = moved.with(HANDLER, relocation.apply(moved.get(HANDLER)));
    }
    return new HandlerSettings(moved);
  }

  /**
   * Returns the maximum time that a worker needs after it has been asked to stop: the drain time
   * plus the grace period.
   */
  public Duration maxStopTime() {
    return drain().plus(grace());
  }

  /**
   * Returns the options that pass these settings to {@code gleaner worker}, without the command.
   */
  public List<String> workerOptions() {
    return workerOptions(setting -> setting.applier() == Applier.WORKERS);
  }

  /** Returns the options that pass some of the settings, in the order of their declarations. */
  public List<String> workerOptions(Predicate<Setting<?>> wanted) {
    // A container gets only the variables that are named, so its worker needs all the names.
    Settings passed =
        withPythonAsHandler().with(ENV, usesContainer() ? get(ENV) : setup().entriesForWorkers());
    return JobSettings.all().stream()
        .filter(wanted)
        .filter(setting -> passed.has(setting) || setting.isAlwaysPassed())
        .flatMap(setting -> setting.arguments(passed))
        .toList();
  }

  /** Returns the values with a Python function written as a handler, as workers are given it. */
  private Settings withPythonAsHandler() {
    String name = handler();
    return name == null ? values : values.without(PYTHON).with(HANDLER, name);
  }
}
