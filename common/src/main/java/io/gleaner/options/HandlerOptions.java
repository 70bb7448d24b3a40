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
import picocli.CommandLine.Mixin;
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
          "Number of items that each worker process runs at once, from 1 to 1000. With -c,"
              + " the -p of gleaner run counts worker processes, so -p 4 -c 2 runs 8 items at"
              + " once. Default: 1, but gleaner run normally runs all -p items in as few processes"
              + " as possible.")
  private @Nullable Integer concurrency;

  @Option(
      names = "--shell",
      description =
          "Run the command in your shell, so that it can use pipes and redirections."
              + " Placeholders are quoted for you. If no command is given, each item is run as a"
              + " shell command.")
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
          "Run the command in FOLDER, which may contain placeholders and is created if needed.")
  private @Nullable String workdir;

  @Option(names = "--item-use", hidden = true, description = "How {} is expanded; set by run.")
  private ItemUse itemUse = ItemUse.ONCE;

  @Option(
      names = "--known-key",
      hidden = true,
      paramLabel = "KEY",
      description = "A column name that some items have; items without it fail. Set by run.")
  private final List<String> keys = new ArrayList<>();

  @Option(
      names = "--stdin",
      description =
          "Pass each item on the command's standard input instead of as its last argument.")
  private boolean stdin;

  @Option(
      names = "--columns",
      description =
          "Treat each item as a JSON array or object of columns: {1} is the first column,"
              + " {name} the column with that name, and {} all columns. Use it with --jsonl, or"
              + " for a separately started worker if the Job was filled with --csv, --colsep, -N"
              + " or several ::: lists.")
  private boolean columns;

  @Option(
      names = "--item-timeout",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "Stop an item's attempt and count it as failed if it runs longer than this"
              + " duration, such as 30s or 5m. Default: no limit.")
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
          "After a command exits, wait up to this duration for its background processes,"
              + " and then kill them. Default: 10s.")
  private Duration linger = HandlerSettings.LINGER;

  @Option(
      names = "--grace",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "When a running command has to be stopped, wait this duration after SIGTERM"
              + " before sending SIGKILL. Default: 2s.")
  private Duration grace = HandlerSettings.GRACE;

  @Option(
      names = "--max-result",
      paramLabel = "BYTES",
      converter = Converters.OfSize.class,
      description =
          "Maximum size of one item's standard output, such as 64k or 8MiB. An item that"
              + " prints more fails and is not retried. Default: no limit.")
  private long maxResult = SizeLimits.UNLIMITED;

  @Option(
      names = "--handler-classpath",
      paramLabel = "PATH",
      description =
          "Process items with a Java WorkHandler instead of a command. PATH is its class"
              + " path: jars and folders, separated by colons.")
  private @Nullable String handlerClasspath;

  @Option(
      names = "--handler",
      paramLabel = "NAME",
      description = {
        "With the value 'stream', keep the command running and send it one item after"
            + " another as JSON Lines, instead of starting it for each item.",
        "With --handler-classpath, NAME selects the WorkHandler if there are several."
      })
  private @Nullable String handler;

  @Option(
      names = "--python",
      paramLabel = "MODULE:FUNCTION",
      description =
          "Call this Python function for each item, in one long-lived process per slot, and print what it returns. COMMAND is then the interpreter. Default interpreter: python3.")
  private @Nullable String python;

  @Option(
      names = "--output",
      paramLabel = "FILE",
      description =
          "Name of the file or folder that the command creates for each item, with placeholders. The"
              + " command must write to {output}, a temporary path that is renamed to FILE when"
              + " the item succeeds, so a failure never leaves a partial file. Example: --output"
              + " '{.}.jpg' -- convert {} {output}")
  private @Nullable String output;

  @Option(
      names = "--when-newer",
      paramLabel = "FILE",
      description =
          "Skip items that are up to date, as make does: run an item only if its --output"
              + " file is missing or older than the input file FILE. FILE has placeholders, and is"
              + " usually '{}'.")
  private @Nullable String whenNewer;

  @Mixin private final ResourceOptions resources = new ResourceOptions();

  @Mixin private final SendOptions send = new SendOptions();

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

  /** Sends items to the command's standard input, as {@code --stdin} does. */
  protected void useStandardInput() {
    stdin = true;
  }

  /** Sends the source of the {@code --python} function to the workers, as {@code --send} does. */
  protected void sendPythonSource() {
    if (python != null) {
      PythonHandler.source(python).ifPresent(send::add);
    }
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
   * itself a command, so the result is the item's placeholder. For {@code --python} without a
   * command, the result is the default interpreter.
   */
  protected List<Bytes> orItem(List<Bytes> words) {
    if (words.isEmpty() && python != null) {
      return List.of(Bytes.utf8(PythonHandler.DEFAULT_INTERPRETER));
    }
    return words.isEmpty() && shell && handlerClasspath == null && handler == null && !stdin
        ? List.of(Bytes.utf8(style().item()))
        : words;
  }

  /** Returns the options that determine how the command's words are interpreted. */
  public CommandStyle style() {
    return new CommandStyle(
        shell, quote && shell, Objects.equals(replace, "{}") ? null : replace, workdir, itemUse);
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
        maxResult,
        handlerClasspath,
        python == null ? handler : PythonHandler.NAMED + python,
        output == null ? null : new OutputSettings(output, whenNewer, columns, false),
        style(),
        Set.copyOf(keys),
        linger,
        resources.setup(),
        send.settings(columns));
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
    if (python != null) {
      PythonHandler.check(python);
      refuseIf(
          handler != null || handlerClasspath != null || workdir != null,
          "--python cannot be combined with --handler, --handler-classpath or --workdir.");
      refuseIf(
          shell || words.contains("{}"),
          "With --python, the command names only the interpreter, as in: --python tasks:resize -- venv/bin/python");
    }
    refuseIf(
        handlerClasspath == null && handler != null && !settings(Duration.ZERO).isStream(),
        ("--handler %s names a Java WorkHandler, which needs --handler-classpath; a command can be"
                + " --handler stream.")
            .formatted(handler));
    refuseIf(
        whenNewer != null && output == null,
        "--when-newer compares a file with what --output names, so it needs --output too, as in --output"
            + " '{.}.jpg' --when-newer '{}'.");
    refuseIf(
        replace != null && replace.isEmpty(),
        "-I must not be empty: give a placeholder, as in -I @.");
    refuseIf(
        handlerClasspath != null && (shell || workdir != null),
        "--shell and --workdir are for commands: a Java handler runs inside the worker.");
    refuseIf(
        workdir != null && (handler != null || output != null),
        "--workdir cannot be combined with --handler or --output: use cd in the command instead.");
    refuseIf(
        Objects.equals(workdir, "..."),
        "--workdir ... (a temporary folder) is not supported: name a folder, such as 'work/{#}'.");
    if (handler == null) {
      UnsupportedPlaceholders.refuse(words, shell);
    }
    settings(Duration.ZERO).check(words, Setting::refuseOption);
  }
}
