package io.gleaner.options;

import io.gleaner.config.SizeLimits;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.CommandStyle;
import io.gleaner.item.CommandWords;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * How a worker runs its items, {@code concurrency} at once.
 *
 * @param stdin whether an item is written to the command's standard input
 * @param columns whether an item is read as its {@link io.gleaner.item.Columns}
 * @param itemTimeout how long one item may take; null for any time
 * @param grace the time between SIGTERM and SIGKILL
 * @param drain how long running items may take to finish when the worker is asked to stop
 * @param maxResult the largest output of an item, in bytes
 * @param classpath jars and folders of a Java handler; null for a command
 * @param handler which of several Java handlers, or {@link #STREAM}; else null
 * @param output the file that a command writes for each item; null if it need not write any
 * @param style how the words of the command are read
 * @param keys column names that some items are known to have; an item that lacks one fails
 * @param linger how long the processes that a command leaves behind may go on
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
    Duration linger) {
  /** Says of a command that it is started once a slot, and given one item after the other. */
  public static final String STREAM = "stream";

  /** The {@link #grace} unless another is given. */
  public static final Duration GRACE = Duration.ofSeconds(2);

  /** The {@link #drain} of a worker that no person waits for, unless another is given. */
  public static final Duration DRAIN = Duration.ofSeconds(20);

  /** The default of {@link #linger}. */
  public static final Duration LINGER = Duration.ofSeconds(10);

  static final int MOST_CONCURRENT = 1000;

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

  /** Tells what is wrong with them for a command, each time the rest of a sentence about one. */
  public void check(List<String> command, BiConsumer<Setting, String> wrong) {
    if (concurrency < 1 || concurrency > MOST_CONCURRENT) {
      String range = "must be between 1 and %s, not %s.".formatted(MOST_CONCURRENT, concurrency);
      wrong.accept(Setting.CONCURRENCY, range);
    }
    SizeLimits.wrongResult(maxResult, concurrency)
        .ifPresent(why -> wrong.accept(Setting.MAX_RESULT, why));
    if (itemTimeout != null && itemTimeout.toMillis() <= 0) {
      wrong.accept(Setting.ITEM_TIMEOUT, "must be more than 0; leave it out for no limit.");
    }
    if (classpath != null && !command.isEmpty()) {
      wrong.accept(Setting.CLASSPATH, "names a Java handler: give that or a command, not both.");
    }
    boolean stays = classpath != null || handler != null;
    String forEach = "is for a command that is started for each item: a handler that stays ";
    if (stays && stdin) {
      wrong.accept(Setting.STDIN, forEach + "is given its items anyway.");
    }
    if (output == null) {
      // Where items have columns it may be one; behind a dollar it is a shell's variable.
      String words = String.join(" ", command).replace("$" + OutputSettings.PLACE, "");
      if (!stays && !columns && words.contains(OutputSettings.PLACE)) {
        String why = "is missing, though the command has {output}: name that file, as '{.}.jpg'.";
        wrong.accept(Setting.OUTPUT, why);
      }
    } else if (stays) {
      wrong.accept(Setting.OUTPUT, forEach + "names its files itself.");
    } else {
      output.wrong().ifPresent(why -> wrong.accept(Setting.OUTPUT, why));
    }
  }

  /** Whether a command stays, and is given one item after the other. */
  public boolean isStream() {
    return classpath == null && Objects.equals(handler, STREAM);
  }

  /** Returns whether one worker can run this many items at once and hold their results. */
  public boolean fitsInOneWorker(int slots) {
    return slots <= MOST_CONCURRENT && SizeLimits.fitsIn(maxResult, slots);
  }

  /** How many items a {@link Chunk} should have for such a handler. */
  public int chunk() {
    return classpath == null && handler == null ? Chunk.OF_COMMANDS : Chunk.SIZE;
  }

  /** A command with its replacement strings; without words for a Java handler. */
  public CommandWords words(List<Bytes> command) {
    return CommandWords.of(command, stdin || isStream(), columns, style, keys);
  }

  /**
   * Checks the command against the first of many items, and returns warnings.
   *
   * @throws io.gleaner.failure.GleanerException configuration, if a named column is not there
   */
  public List<String> checkFirst(List<Bytes> command, Bytes item) {
    List<String> warnings = words(command).check(item);
    if (output != null) {
      output.check(item, keys);
    }
    // A stream handler's words are passed as they are.
    return isStream() ? List.of() : warnings;
  }

  /** The same with another number of items at once. */
  public HandlerSettings withConcurrency(int items) {
    return with(items, output, keys);
  }

  /** Returns a copy with the column names that some items are known to have. */
  public HandlerSettings withKeys(Set<String> known) {
    return with(concurrency, output, known);
  }

  /** Returns the column names that braces in a command, its folder and its files could mean. */
  public Set<String> columnNames(List<Bytes> command) {
    Stream<@Nullable String> paths =
        Stream.of(
            style.workdir(),
            output == null ? null : output.file(),
            output == null ? null : output.whenNewer());
    return CommandWords.namesIn(
        Stream.concat(command.stream(), paths.filter(Objects::nonNull).map(Bytes::utf8)).toList());
  }

  /** The same where nobody sees the workers' files; a configuration error if that cannot be. */
  public HandlerSettings sendingOutput() {
    return with(concurrency, output == null ? null : output.asSent(), keys);
  }

  private HandlerSettings with(int items, @Nullable OutputSettings files, Set<String> known) {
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
        linger);
  }

  /** How long a worker takes at the most that was asked to stop. */
  public Duration longestStop() {
    return drain.plus(grace);
  }

  /** The options of {@code gleaner worker} that say the same, without the command. */
  public List<String> workerOptions() {
    Stream<String> options =
        Stream.of(
            "--concurrency=" + concurrency,
            "--grace=" + grace.toMillis() + "ms",
            "--drain=" + drain.toMillis() + "ms",
            "--max-result=" + maxResult,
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
            keys.stream().sorted().map(key -> "--known-key=" + key))
        .flatMap(some -> some)
        .filter(option -> !option.isEmpty())
        .toList();
  }
}
