package io.gleaner.options;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.config.SizeLimits;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.process.RawArguments;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** What runs for each item, and within which limits: a worker's options, and its launcher's. */
public class HandlerOptions {
  @Option(
      names = {"-c", "--concurrency"},
      paramLabel = "K",
      description = "How many items each worker runs at once. Default: 1.")
  private @Nullable Integer concurrency;

  @Option(
      names = "--stdin",
      description = "Write the item to the command's standard input instead of appending it.")
  private boolean stdin;

  @Option(
      names = "--columns",
      description =
          "Items have columns: {1} is the first, {name} the one of that name, {} all of them. They are"
              + " those of --csv, --colsep, -N and several :::, or the members of --jsonl's objects.")
  private boolean columns;

  @Option(
      names = "--item-timeout",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description = "How long one item may take. Default: as long as it likes.")
  private @Nullable Duration itemTimeout;

  @Option(
      names = "--grace",
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description = "How long a handler has between SIGTERM and SIGKILL. Default: 2s.")
  private Duration grace = HandlerSettings.GRACE;

  @Option(
      names = "--max-result",
      paramLabel = "BYTES",
      defaultValue = "1MiB",
      converter = Converters.OfSize.class,
      description =
          "The largest output of an item; a larger one fails it for good. Default:"
              + " ${DEFAULT-VALUE}.")
  private long maxResult = SizeLimits.DEFAULT;

  @Option(
      names = "--handler-classpath",
      paramLabel = "PATH",
      description = "Run a Java WorkHandler from these jars and folders instead of a command.")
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
          "The file that the command writes for each item, as {.}.jpg. It writes it as {output}; when"
              + " the item is done, it gets its name.")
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
          "The command for each item, never given to a shell. {} is the item, {.} without its"
              + " ending, {/} its base name, {//} its folder, {/.} its base name without the ending,"
              + " {#} its number from 1, {%%} the slot from 1. Without any, the item is the last argument.")
  private final List<String> command = new ArrayList<>();

  /** Has items read as columns, as the option has it. */
  protected void readColumns() {
    columns = true;
  }

  /** The command as this locale's charset decoded it. */
  public List<String> decodedCommand() {
    return List.copyOf(command);
  }

  /** The command as the bytes that it was given as; empty for a Java handler. */
  public List<Bytes> command() {
    return RawArguments.last(command);
  }

  /** The other options, and how long running items may take once the worker is asked to stop. */
  public HandlerSettings settings(Duration drain) {
    return new HandlerSettings(
        concurrency == null ? 1 : concurrency,
        stdin,
        columns,
        itemTimeout,
        grace,
        drain,
        maxResult,
        handlerClasspath,
        handler,
        output == null ? null : new OutputSettings(output, whenNewer, columns, false));
  }

  /** Whether items may share a worker: not with -c, nor with Java code, which may not bear it. */
  public boolean mayShare() {
    return concurrency == null && handlerClasspath == null;
  }

  /** How many workers run so many items at once: as few as can hold their results, all alike. */
  public int workersFor(int items) {
    if (!mayShare()) {
      return items;
    }
    return IntStream.rangeClosed(1, items)
        .filter(workers -> items % workers == 0)
        .filter(workers -> SizeLimits.fitsIn(maxResult, items / workers))
        .filter(workers -> items / workers <= HandlerSettings.MOST_CONCURRENT)
        .findFirst()
        .orElse(items);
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
    settings(Duration.ZERO)
        .check(
            words,
            (wrong, why) -> {
              throw GleanerException.configuration(wrong.option + " " + why);
            });
  }
}
