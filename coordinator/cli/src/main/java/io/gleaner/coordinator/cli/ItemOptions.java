package io.gleaner.coordinator.cli;

import static io.gleaner.coordinator.cli.CommonOptions.require;

import io.gleaner.config.SizeLimits;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.fill.Combinations;
import io.gleaner.coordinator.fill.FileItemSource;
import io.gleaner.coordinator.fill.ItemCursor;
import io.gleaner.coordinator.fill.ItemCut;
import io.gleaner.coordinator.fill.ItemFormat;
import io.gleaner.coordinator.fill.ItemSource;
import io.gleaner.coordinator.fill.KeyColumn;
import io.gleaner.coordinator.fill.Spool;
import io.gleaner.coordinator.report.Terminal;
import io.gleaner.coordinator.runtime.JobFiles;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.options.Converters;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.Option;

/** Options that say where the items are and how they are cut. */
final class ItemOptions {
  private static final String STANDARD_INPUT = "-";
  private static final String TYPING =
      "reading items from the terminal, one a line; end them with Ctrl-D.";

  @Option(
      names = {"-a", "--items"},
      paramLabel = "FILE",
      description = "The items, one a line; - is standard input. Default: -.")
  private @Nullable String items;

  @ArgGroup private final FormatOptions format = new FormatOptions();

  @Option(
      names = "--colsep",
      paramLabel = "REGEX",
      description =
          "What stands between the columns of a line: {1} is the first. With --csv one character.")
  private @Nullable String separator;

  @Option(
      names = {"-N", "--max-args"},
      paramLabel = "K",
      description = "So many lines for one command, {1} to {K}; the last one may get fewer.")
  private int together = 1;

  @Option(
      names = "--max-item",
      paramLabel = "BYTES",
      converter = Converters.OfSize.class,
      description = "The most that an item may have. Default: 1MiB.")
  private long maxItem = SizeLimits.DEFAULT;

  @Option(
      names = "--update",
      description =
          "The list of the job has changed since it was run: run what is new in it, and what had"
              + " failed. What is done stays done.")
  boolean update;

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      description = "With --update: an item is known by this column alone, a name or a number.")
  @Nullable KeyColumn key;

  /** The input, if it can be read again. */
  private @Nullable ItemSource source;

  /** Where an input is kept that can be read only once, when it is. */
  private volatile @Nullable Spool spool;

  /** What stands behind the command, if that is more than one file. */
  private List<String> combined = List.of();

  private Consumer<Bytes> firstCheck = first -> {};

  /** Takes what stands behind the command, for {@link Sweep}, and checks whether all agrees. */
  void combine(List<String> sweep) {
    require(key == null || update, "--key tells what is new in a list: add --update.");
    require(key == null || together == 1, "--key would stand for all lines of -N: leave one out.");
    require(together >= 1, "-N must be at least 1, not " + together + ".");
    require(
        together == 1 || (separator == null && format.csv == null),
        "-N takes several lines for a command; with --csv and --colsep a line is one.");
    require(separator == null || !format.jsonl, "--colsep is for lines, not for --jsonl.");
    require(format.csv == null || items == null, "--csv names the file itself: leave -a out.");
    require(
        format.csv == null || separator == null || separator.matches("\\\\t|[^\"\r\n]"),
        "With --csv one character stands between columns, as in --colsep ';'.");
    if (sweep.isEmpty()) {
      return;
    }
    require(
        items == null && format.csv == null,
        "The items come from a file or from what is behind :::, not from both. :::: FILE adds the"
            + " lines of a file.");
    if (Sweep.isFile(sweep)) {
      items = sweep.get(1);
      return;
    }
    require(separator == null, "--colsep is for the lines of one file or of standard input.");
    source = Sweep.read(sweep, cut());
    combined = sweep;
  }

  boolean haveColumns() {
    return source instanceof Combinations all ? all.hasColumns() : cut().hasColumns();
  }

  ItemFormat format() {
    return format.nul
        ? ItemFormat.NUL
        : format.jsonl ? ItemFormat.JSONL : format.csv == null ? ItemFormat.LINES : ItemFormat.CSV;
  }

  private ItemCut cut() {
    SizeLimits.require("--max-item", SizeLimits.wrongItem(maxItem));
    boolean tab = format.csv != null && Objects.equals(separator, "\\t");
    return new ItemCut(format(), tab ? "\t" : separator, together, (int) maxItem);
  }

  private String input() {
    return items != null ? items : format.csv != null ? format.csv : STANDARD_INPUT;
  }

  private boolean standardInput() {
    return combined.isEmpty() && input().equals(STANDARD_INPUT);
  }

  /** Whether a file has items, be it by the shell's {@code <}, or is one behind {@code :::}. */
  boolean readFrom(Path file) {
    List<String> names =
        combined.isEmpty() ? List.of(standardInput() ? "/dev/stdin" : input()) : combined;
    return Files.exists(file) && names.stream().anyMatch(name -> isSame(name, file));
  }

  static boolean isSame(String name, Path file) {
    try {
      return Files.isSameFile(Path.of(name), file);
    } catch (IOException | InvalidPathException e) {
      // There is no file of that name.
      return false;
    }
  }

  /** Whether the input can be read more than once, and so need not be spooled. */
  private boolean canReadAgain() {
    return !combined.isEmpty()
        || (!standardInput() && FileItemSource.canReadAgain(Path.of(input())));
  }

  /** Has this look at the first item, when it comes; now, if the input can be read again. */
  void check(CliContext context, Consumer<Bytes> first) {
    firstCheck = first.andThen(item -> warnOfWindows(item, context));
    if (canReadAgain()) {
      try (ItemCursor cursor = source().items()) {
        Stream.ofNullable(cursor.next()).forEach(this::checkFirst);
      }
    }
  }

  /** Nobody sees these bytes, and a command that gets them fails in ways that do not name them. */
  private void warnOfWindows(Bytes first, CliContext context) {
    String text = first.text();
    if (format() == ItemFormat.LINES && (text.endsWith("\r") || text.startsWith("\uFEFF"))) {
      context.say(
          "the first item has a carriage return or a byte order mark, as in a file from Windows,"
              + " and the command gets them too. dos2unix removes them.");
    }
  }

  /** The input, which {@link #canReadAgain}. */
  private ItemSource source() {
    if (source == null) {
      source = FileItemSource.open(Path.of(input()), cut());
    }
    return source;
  }

  /** The input, to be read once. */
  ItemCursor read(CliContext context, LongConsumer endCheck) {
    if (canReadAgain()) {
      return source().items();
    }
    InputStream in = standardInput() ? context.in() : FileItemSource.stream(Path.of(input()));
    String name = standardInput() ? "standard input" : input();
    return cut().read(ItemCut.checked(in, endCheck), name, this::checkFirst);
  }

  private void checkFirst(WorkItem item) {
    firstCheck.accept(item.body());
    if (key != null) {
      Bytes unused = key.require(item);
    }
  }

  /** Whether somebody types the items, or would. */
  boolean typed() {
    return standardInput() && Terminal.isStandardInput();
  }

  /** The input for who reads all of it before anything is filled. */
  ItemCursor readAll(CliContext context, LongConsumer endCheck) {
    if (typed()) {
      context.say(TYPING);
    }
    return read(context, endCheck);
  }

  /**
   * Opens the input for filling; closed by the caller. What can be read only once is spooled; where
   * the spool is complete from an earlier run, no second input is needed, but one that is given
   * must be the same. The check throws if the end of what can be read only once is none.
   */
  ItemSource open(JobFiles files, CliContext context, LongConsumer endCheck) {
    // With an update, what is not done of the list was written down when the Job was opened.
    boolean listed = update && files.haveEarlier();
    if (!listed && canReadAgain()) {
      return source() instanceof FileItemSource file ? file.countingAhead() : source();
    }
    Spool kept = new Spool(files.items());
    try {
      if (!listed && !(typed() && kept.complete())) {
        say(kept, context);
        kept.record(read(context, endCheck));
      }
      spool = kept;
      return kept;
    } catch (RuntimeException e) {
      kept.close();
      throw e;
    }
  }

  private void say(Spool spool, CliContext context) {
    if (spool.complete()) {
      context.say(
          "the items are kept from an earlier run; reading the input only to see that it is the"
              + " same (give it </dev/null to skip this).");
    } else if (typed()) {
      require(
          spool.count() == 0,
          ("Only the first %s items of this job's input are kept: it was interrupted before their"
                  + " end. Pipe the same input in again, from its beginning.")
              .formatted(spool.count()));
      context.say(TYPING);
    }
  }

  /** What comes before the command that goes on: an input that is not all kept is needed again. */
  String toGoOn(StateFolder folder) {
    Spool begun = spool;
    // One that is kept may be of the last version of the list.
    boolean kept = begun == null ? !update && JobFiles.keepWholeInput(folder) : begun.complete();
    if (canReadAgain() || kept) {
      return "Resume with: ";
    }
    String read =
        begun == null
            ? "not all was"
            : begun.count() == 1 ? "1 item was" : begun.count() + " items were";
    return "Of its input %s read: to go on, pipe the same input, from its beginning, into: "
        .formatted(read);
  }

  /** At most one of these. */
  static final class FormatOptions {
    @Option(
        names = {"-0", "--null"},
        description = "Items are separated by NUL bytes, as find -print0 writes them.")
    private boolean nul;

    @Option(names = "--jsonl", description = "Each line is a JSON text (JSON Lines).")
    private boolean jsonl;

    @Option(
        names = "--csv",
        paramLabel = "FILE",
        description =
            "The rows of a table, CSV or with tabs; its first line names the columns: {name}.")
    private @Nullable String csv;
  }
}
