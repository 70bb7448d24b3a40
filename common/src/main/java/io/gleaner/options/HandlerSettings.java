package io.gleaner.options;

import io.gleaner.config.SizeLimits;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.CommandStyle;
import io.gleaner.item.CommandWords;
import io.gleaner.resources.Capacity;
import io.gleaner.resources.ItemResources;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The settings with which a worker runs its items.
 *
 * @param concurrency the number of items that the worker runs at once
 * @param stdin whether each item is written to the command's standard input
 * @param columns whether each item is read as {@link io.gleaner.item.Columns}
 * @param itemTimeout the time limit for one attempt at an item, or null for no limit
 * @param grace the time between SIGTERM and SIGKILL
 * @param drain how long running items may continue after the worker has been asked to stop
 * @param maxResult the maximum size of an item's output in bytes, or {@link SizeLimits#UNLIMITED}
 * @param classpath the jars and folders of a Java handler, or null for a command
 * @param handler the name of the Java handler to use, {@link #STREAM} or a {@link PythonHandler},
 *     or null if none was given
 * @param output the file that the command writes for each item, or null if there is none
 * @param style how the command's words are interpreted
 * @param keys column names that some items are known to have; an item fails if it lacks one that
 *     the command uses
 * @param linger how long background processes may keep running after the command has exited
 * @param setup the resources and environment variables of each item
 * @param send the files that are copied to workers on other machines
 */
public record HandlerSettings(
    int concurrency,
    boolean stdin,
    boolean columns,
    @Nullable Duration itemTimeout,
    Duration grace,
    Duration drain,
    long maxResult,
    @Nullable String classpath,
    @Nullable String handler,
    @Nullable OutputSettings output,
    CommandStyle style,
    Set<String> keys,
    Duration linger,
    ItemSetup setup,
    SendSettings send) {
  /**
   * The {@link #handler} value for a stream handler: a command that is started once per slot and
   * then receives one item after another.
   */
  public static final String STREAM = "stream";

  /** The default of {@link #grace}. */
  public static final Duration GRACE = Duration.ofSeconds(2);

  /** The default of {@link #drain} for a worker that runs unattended. */
  public static final Duration DRAIN = Duration.ofSeconds(20);

  /** The default of {@link #linger}. */
  public static final Duration LINGER = Duration.ofSeconds(10);

  static final int MAX_CONCURRENCY = 1000;

  /** Creates the settings for a handler that is started without a shell. */
  public HandlerSettings(
      int concurrency,
      boolean stdin,
      boolean columns,
      @Nullable Duration itemTimeout,
      Duration grace,
      Duration drain,
      long maxResult,
      @Nullable String classpath,
      @Nullable String handler,
      @Nullable OutputSettings output) {
    this(
        concurrency,
        stdin,
        columns,
        itemTimeout,
        grace,
        drain,
        maxResult,
        classpath,
        handler,
        output,
        CommandStyle.PLAIN,
        Set.of(),
        LINGER);
  }

  /** Creates the settings for a handler whose items need no resources or variables. */
  public HandlerSettings(
      int concurrency,
      boolean stdin,
      boolean columns,
      @Nullable Duration itemTimeout,
      Duration grace,
      Duration drain,
      long maxResult,
      @Nullable String classpath,
      @Nullable String handler,
      @Nullable OutputSettings output,
      CommandStyle style,
      Set<String> keys,
      Duration linger) {
    this(
        concurrency,
        stdin,
        columns,
        itemTimeout,
        grace,
        drain,
        maxResult,
        classpath,
        handler,
        output,
        style,
        keys,
        linger,
        ItemSetup.NONE,
        SendSettings.NONE);
  }

  /**
   * Reports each setting that is invalid for this command, with a phrase that completes a sentence
   * about it.
   */
  public void check(List<String> command, BiConsumer<Setting, String> problems) {
    if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
      String range = "must be between 1 and %s, not %s.".formatted(MAX_CONCURRENCY, concurrency);
      problems.accept(Setting.CONCURRENCY, range);
    }
    SizeLimits.checkResultLimit(maxResult)
        .ifPresent(why -> problems.accept(Setting.MAX_RESULT, why));
    if (itemTimeout != null && itemTimeout.toMillis() <= 0) {
      problems.accept(Setting.ITEM_TIMEOUT, "must be more than 0; leave it out for no limit.");
    }
    if (classpath != null && !command.isEmpty()) {
      problems.accept(Setting.CLASSPATH, "names a Java handler: give that or a command, not both.");
    }
    setup.check(classpath != null, problems);
    send.check(problems);
    boolean longRunning = classpath != null || handler != null;
    String forEach = "is for a command that is started for each item: a stream or Java handler ";
    if (longRunning && stdin) {
      problems.accept(Setting.STDIN, forEach + "receives its items directly.");
    }
    if (output == null) {
      // If items have columns, {output} may be a column. After a dollar sign, it is a shell
      // variable.
      String words = String.join(" ", command).replace("$" + OutputSettings.PLACE, "");
      if (!longRunning && !columns && words.contains(OutputSettings.PLACE)) {
        String message =
            "is missing, though the command has {output}: name that file, such as '{.}.jpg'.";
        problems.accept(Setting.OUTPUT, message);
      }
    } else if (longRunning) {
      problems.accept(Setting.OUTPUT, forEach + "must write its own files.");
    } else {
      output.validate().ifPresent(message -> problems.accept(Setting.OUTPUT, message));
    }
  }

  /**
   * Returns whether the command is a stream handler, which keeps running and receives one item
   * after another.
   */
  public boolean isStream() {
    return (classpath == null && Objects.equals(handler, STREAM)) || isPython();
  }

  /** Returns whether the handler is a Python function, and the command is its interpreter. */
  public boolean isPython() {
    return classpath == null && PythonHandler.is(handler);
  }

  /**
   * Returns the most bytes of output that travel inside a result; more go to a file. A user who
   * sets a limit expects output of that size, and a filter prints about as much as it reads.
   */
  public int inlineBytes() {
    boolean larger = maxResult != SizeLimits.UNLIMITED || stdin;
    return larger ? (int) Math.min(maxResult, SizeLimits.MAX_INLINE_BYTES) : SizeLimits.DEFAULT;
  }

  /** Returns whether one worker can run this many items at once. */
  public boolean fitsInOneWorker(int slots) {
    return slots <= MAX_CONCURRENCY;
  }

  /** How many items a {@link Chunk} should have for such a handler. */
  public int chunk() {
    return classpath == null && handler == null ? Chunk.COMMAND_SIZE : Chunk.SIZE;
  }

  /**
   * Combines a command's words with these settings, so that its placeholders can be expanded. A
   * Java handler has no words.
   */
  public CommandWords words(List<Bytes> command) {
    return CommandWords.of(command, stdin || isStream(), columns, style, keys);
  }

  /**
   * Checks the command, its variables and the output file name against the Job's first item, and
   * returns any warnings.
   *
   * @throws io.gleaner.failure.GleanerException a configuration error, if they refer to a column
   *     that does not exist
   */
  public List<String> checkFirst(List<Bytes> command, Bytes item) {
    List<String> warnings = new ArrayList<>(words(command).check(item));
    if (columns && !isStream()) {
      setup
          .values()
          .forEach(
              value ->
                  warnings.addAll(
                      CommandWords.of(List.of(value), true, true).withKeys(keys).check(item)));
    }
    if (output != null) {
      output.check(item, keys);
    }
    send.checkFirst(item, keys);
    // Placeholders are not expanded in a stream handler's command, so the warnings do not apply.
    return isStream() ? List.of() : warnings;
  }

  /** Returns a copy that runs a different number of items at once. */
  public HandlerSettings withConcurrency(int items) {
    return with(items, output, keys, setup.fitting(false));
  }

  /**
   * Returns a copy with which each worker runs as many items at once as fit on its own machine, or
   * one per processor if the items' needs are not stated.
   */
  public HandlerSettings withAsManyAsFit() {
    return withSetup(setup.fitting(true));
  }

  /** Returns a copy with other resources and environment variables for each item. */
  public HandlerSettings withSetup(ItemSetup other) {
    return with(concurrency, output, keys, other);
  }

  /** Returns the CPUs, memory and GPUs that each item needs. */
  public ItemResources resources() {
    return setup.resources();
  }

  /**
   * Returns a copy whose concurrency fits into the CPUs, memory and GPUs of this process. Throws a
   * configuration error if not even one item fits.
   */
  public HandlerSettings fittedToThisMachine(Map<String, String> env, Consumer<String> warning) {
    if (!setup.asManyAsFit() && !resources().isStated()) {
      return this;
    }
    Capacity capacity = Capacity.of(resources(), env);
    if (!setup.asManyAsFit()) {
      return withConcurrency(capacity.fit(concurrency, warning));
    }
    int slots = capacity.defaultSlots(MAX_CONCURRENCY);
    while (slots > 1 && !fitsInOneWorker(slots)) {
      slots--;
    }
    return withConcurrency(slots);
  }

  /** Returns a copy with the column names that some items are known to have. */
  public HandlerSettings withKeys(Set<String> known) {
    return with(concurrency, output, known, setup);
  }

  /**
   * Returns the column names that braces in a command, its folder, its files and its variables
   * could mean.
   */
  public Set<String> columnNames(List<Bytes> command) {
    Stream<@Nullable String> paths =
        Stream.of(
            style.workdir(),
            output == null ? null : output.file(),
            output == null ? null : output.whenNewer());
    return CommandWords.namesIn(
        Stream.of(
                command.stream(),
                paths.filter(Objects::nonNull).map(Bytes::utf8),
                setup.values(),
                send.inputs().stream().map(Bytes::utf8))
            .flatMap(some -> some)
            .toList());
  }

  /**
   * Returns a copy for workers that do not share the run's folder: they fetch the files that are
   * sent, and send each output file with its result. Throws a configuration error if the output
   * settings do not allow that.
   */
  public HandlerSettings sendingOutput() {
    return with(concurrency, output == null ? null : output.asSent(), keys, setup)
        .withSend(send.withoutSharedFolder());
  }

  /** Returns a copy that sends other files to the workers. */
  public HandlerSettings withSend(SendSettings files) {
    return new HandlerSettings(
        concurrency,
        stdin,
        columns,
        itemTimeout,
        grace,
        drain,
        maxResult,
        classpath,
        handler,
        output,
        style,
        keys,
        linger,
        setup,
        files);
  }

  /**
   * Returns a copy whose class path or Python source has a new path, because its files were copied.
   */
  public HandlerSettings withPaths(UnaryOperator<String> relocation) {
    return new HandlerSettings(
        concurrency,
        stdin,
        columns,
        itemTimeout,
        grace,
        drain,
        maxResult,
        classpath == null ? null : relocation.apply(classpath),
        handler != null && isPython() ? relocation.apply(handler) : handler,
        output,
        style,
        keys,
        linger,
        setup,
        send);
  }

  private HandlerSettings with(
      int items, @Nullable OutputSettings files, Set<String> known, ItemSetup itemSetup) {
    return new HandlerSettings(
        items,
        stdin,
        columns,
        itemTimeout,
        grace,
        drain,
        maxResult,
        classpath,
        handler,
        files,
        style,
        known,
        linger,
        itemSetup,
        send);
  }

  /**
   * Returns the maximum time that a worker needs after it has been asked to stop: the drain time
   * plus the grace period.
   */
  public Duration maxStopTime() {
    return drain.plus(grace);
  }

  /**
   * Returns the options that pass these settings to {@code gleaner worker}, without the command.
   */
  public List<String> workerOptions() {
    Stream<String> options =
        Stream.of(
            "--concurrency=" + concurrency,
            "--grace=" + grace.toMillis() + "ms",
            "--drain=" + drain.toMillis() + "ms",
            maxResult == SizeLimits.UNLIMITED ? "" : "--max-result=" + maxResult,
            stdin ? "--stdin" : "",
            columns ? "--columns" : "",
            itemTimeout == null ? "" : "--item-timeout=" + itemTimeout.toMillis() + "ms",
            classpath == null ? "" : "--handler-classpath=" + classpath,
            handler == null ? "" : "--handler=" + handler,
            linger.equals(LINGER) ? "" : "--linger=" + linger.toMillis() + "ms");
    return Stream.of(
            options,
            output == null ? Stream.<String>empty() : output.workerOptions(),
            style.workerOptions().stream(),
            setup.workerOptions(),
            send.workerOptions(),
            keys.stream().sorted().map(key -> "--known-key=" + key))
        .flatMap(some -> some)
        .filter(option -> !option.isEmpty())
        .toList();
  }
}
