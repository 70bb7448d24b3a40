package io.gleaner.options;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.config.SizeLimits;
import io.gleaner.item.Bytes;
import io.gleaner.item.CommandStyle;
import io.gleaner.item.CommandStyle.ItemUse;
import io.gleaner.process.RawArguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/**
 * The command-line options that say what runs for each item and with which limits. They are shared
 * by {@code gleaner worker} and the commands that start workers.
 */
public class HandlerOptions {
  @Option(
      names = {"-c", "--concurrency"},
      paramLabel = "K",
      description =
          "How many items each worker runs at once. Default: 1.")
  private @Nullable Integer concurrency;

  @Option(
      names = "--shell",
      description =
          "Join the command's words and run them in your shell, with each placeholder quoted. Without a command, each item is a command.")
  private boolean shell;

  @Option(
      names = {"-q", "--quote"},
      hidden = true,
      description = "With --shell, quote each word of the command.")
  private boolean quote;

  @Option(
      names = {"-I", "--replace"},
      hidden = true,
      paramLabel = "TEXT",
      description = "Use TEXT instead of {} as the placeholder for the item.")
  private @Nullable String replace;

  @Option(
      names = {"--wd", "--workdir", "--work-dir"},
      hidden = true,
      paramLabel = "FOLDER",
      description =
          "Run the command in FOLDER, which may have placeholders and is created.")
  private @Nullable String workdir;

  @Option(names = "--item-use", hidden = true, description = "What {} stands for; set by run.")
  private ItemUse itemUse = ItemUse.ONCE;

  @Option(
      names = "--known-key",
      hidden = true,
      paramLabel = "KEY",
      description = "A key that some items have, so that the others fail; set by run.")
  private final List<String> keys = new ArrayList<>();

  @Option(
      names = "--stdin",
      description =
          "Write the item to the command's standard input instead of appending it.")
  private boolean stdin;

  @Option(
      names = "--columns",
      description =
          "Items have columns: {1} is the first, {name} the one of that name, {} all of them. They are those of --csv, --colsep, -N and several :::, or the members of --jsonl's objects.")
  private boolean columns;

  @Option(
      names = "--item-timeout",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "How long one item may take. Default: as long as it likes.")
  private @Nullable Duration itemTimeout;

  @Option(
      names = "--timeout",
      hidden = true,
      paramLabel = "SECONDS",
      converter = TimeoutConverter.class,
      description = "Like --item-timeout, but a number without a unit means seconds.")
  private @Nullable Duration timeout;

  @Option(
      names = "--linger",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "How long to wait for processes that a command leaves running in the background before they are killed. Default: 10s.")
  private Duration linger = HandlerSettings.LINGER;

  @Option(
      names = "--grace",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "How long a handler has between SIGTERM and SIGKILL. Default: 2s.")
  private Duration grace = HandlerSettings.GRACE;

  @Option(
      names = "--max-result",
      paramLabel = "BYTES",
      converter = Converters.OfSize.class,
      description =
          "The largest output of an item; a larger one fails it for good. Default: 1MiB.")
  private @Nullable Long maxResult;

  private long defaultMaxResult = SizeLimits.DEFAULT;

  @Option(
      names = "--handler-classpath",
      paramLabel = "PATH",
      description =
          "Run a Java WorkHandler from these jars and folders instead of a command.")
  private @Nullable String handlerClasspath;

  @Option(
      names = "--handler",
      paramLabel = "NAME",
      description = {
        "stream: start the command once a slot, and give it items as JSON Lines.",
        "With --handler-classpath: which WorkHandler, of several."
      })
  private @Nullable String handler;

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "The file that the command writes for each item, as {.}.jpg. It writes it as {output}; when the item is done, it gets its name.")
  private @Nullable String output;

  @Option(
      names = "--when-newer",
      paramLabel = "FILE",
      description =
          "Run only items whose FILE, as {}, is newer than their --output, or that have none yet.")
  private @Nullable String whenNewer;

  @Parameters(
      paramLabel = "COMMAND",
      arity = "0..*",
      description =
          "The command for each item. A shell runs it with --shell, or if it is one string. {} is the item, {.} without its ending, {/} its base name, {//} its folder, {/.} its base name without the ending, {#} its number from 1, {%%} the slot from 1. Without any, the item is the last argument.")
  private final List<String> command = new ArrayList<>();

  /** Makes items be read as columns, as {@code --columns} does. */
  protected void readColumns() {
    columns = true;
  }

  /** Makes the command run in a shell, as {@code --shell} does. */
  protected void useShell() {
    shell = true;
  }

  /** Sets how placeholders for the whole item are expanded. */
  protected void useItems(ItemUse use) {
    itemUse = use;
  }

  /**
   * Sends items to the command's standard input, as {@code --stdin} does, and changes the default
   * of {@code --max-result}.
   */
  protected void useStandardInput(long defaultMaxResult) {
    this.stdin = true;
    this.defaultMaxResult = defaultMaxResult;
  }

  /** Adds column names that some items are known to have. */
  protected void addKeys(Set<String> more) {
    keys.addAll(more);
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
   * itself a command, so the result is the item's placeholder.
   */
  protected List<Bytes> orItem(List<Bytes> words) {
    return words.isEmpty() && shell && handlerClasspath == null && handler == null && !stdin
        ? List.of(Bytes.utf8(style().item()))
        : words;
  }

  /** Returns the options that determine how the command's words are interpreted. */
  public CommandStyle style() {
    return new CommandStyle(
        shell, quote && shell, Objects.equals(replace, "{}") ? null : replace, workdir, itemUse);
  }

  private long maxResult() {
    return maxResult == null ? defaultMaxResult : maxResult;
  }

  /**
   * Returns the settings that these options describe, without the command.
   *
   * @param drain how long running items may continue after the worker has been asked to stop
   */
  public HandlerSettings settings(Duration drain) {
    return new HandlerSettings(
        concurrency == null ? 1 : concurrency,
        stdin,
        columns,
        itemTimeout != null || timeout == null || timeout.isZero() ? itemTimeout : timeout,
        grace,
        drain,
        maxResult(),
        handlerClasspath,
        handler,
        output == null ? null : new OutputSettings(output, whenNewer, columns, false),
        style(),
        Set.copyOf(keys),
        linger);
  }

  /**
   * Returns whether Gleaner may choose how many items a worker runs at once. It may not if the user
   * gave {@code -c}, or for a Java handler, which might not be thread-safe.
   */
  public boolean mayShare() {
    return concurrency == null && handlerClasspath == null;
  }

  /** Refuses what can mean nothing; {@code how} says what to do if there is no command. */
  public void check(List<String> words, String how) {
    refuseIf(words.isEmpty() && handlerClasspath == null, "What shall run for each item? " + how);
    refuseIf(
        handlerClasspath == null && handler != null && !handler.equals(HandlerSettings.STREAM),
        ("--handler %s names a Java WorkHandler, which needs --handler-classpath; a command can be"
                + " --handler stream.")
            .formatted(handler));
    refuseIf(
        whenNewer != null && output == null,
        "--when-newer compares a file with what --output names: give that too, as in --output"
            + " '{.}.jpg' --when-newer '{}'.");
    refuseIf(
        replace != null && replace.isEmpty(),
        "-I needs the text that stands for the item.");
    refuseIf(
        handlerClasspath != null && (shell || workdir != null),
        "--shell and --workdir are for commands: a Java handler runs inside the worker.");
    refuseIf(
        workdir != null && (handler != null || output != null),
        "--workdir cannot be combined with --handler or --output: change the folder in the command.");
    refuseIf(
        Objects.equals(workdir, "..."),
        "--workdir ... (a temporary folder) is not supported: name a folder, such as 'work/{#}'.");
    if (handler == null) {
      UnsupportedPlaceholders.refuse(words, shell);
    }
    settings(Duration.ZERO).check(words, Setting::refuseOption);
  }
}
