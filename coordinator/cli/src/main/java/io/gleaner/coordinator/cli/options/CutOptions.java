package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.config.SizeLimits;
import io.gleaner.coordinator.input.Batching;
import io.gleaner.coordinator.input.BlockRule;
import io.gleaner.coordinator.input.Cleaning;
import io.gleaner.coordinator.input.InputNotices;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.TableRule;
import io.gleaner.coordinator.input.Trim;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.InputRule;
import io.gleaner.options.Converters;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.Stack;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ArgGroup;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** Options that say how an input is cut into items. The hidden ones are GNU parallel's. */
public final class CutOptions {
  private static final Map<String, Trim> TRIM_SIDES =
      Map.of("n", Trim.NONE, "l", Trim.LEFT, "r", Trim.RIGHT, "lr", Trim.BOTH, "rl", Trim.BOTH);
  private static final Pattern BRACES = Pattern.compile("\\{[^{}\\s]*}");

  @ArgGroup private final FormatOptions format = new FormatOptions();

  @Option(
      names = "--colsep",
      paramLabel = "REGEX",
      description =
          "Split each line into columns at this regular expression; {1} is the first column. With --csv, this option sets the"
              + " separator character.")
  private @Nullable String separator;

  @Option(
      names = {"-C", "--col-sep"},
      paramLabel = "REGEX",
      hidden = true,
      description = "The same as --colsep.")
  private @Nullable String separatorAlias;

  @Option(
      names = "--header",
      paramLabel = ":",
      hidden = true,
      description =
          "Take the names of the columns from the first line. With --pipe, you can give a number N instead of the colon, to repeat the first N lines at the start of each block.")
  private @Nullable String header;

  @Option(
      names = "--skip-rows",
      paramLabel = "N",
      description = "Ignore the first N lines of each file, such as a title above a table.")
  private int skipRows;

  @Option(names = "--skip-first-line", hidden = true, description = "Like --skip-rows 1.")
  private boolean skipFirstLine;

  @Option(
      names = {"-r", "--no-run-if-empty"},
      description =
          "Skip blank lines even where they are normally kept: when lines are grouped (-N, -X), when several lists are combined, and with --raw-items.")
  private boolean skipBlank;

  @Option(
      names = "--trim",
      paramLabel = "SIDES",
      arity = "0..1",
      fallbackValue = "lr",
      preprocessor = OptionalSides.class,
      description =
          "Remove white space around each item or column. SIDES is l (left), r (right), lr (both) or n (none). Without a value, --trim means lr. The default is n, or lr if --colsep splits the lines. If a --csv table has a space after each separator, its unquoted cells are also trimmed by default.")
  private @Nullable String trim;

  @Option(
      names = "--raw-items",
      description =
          "Keep every byte of the input, including carriage returns, byte order marks and blank lines. You cannot turn this option on or off for an existing Job.")
  private boolean raw;

  @Option(
      names = {"-N", "--max-args"},
      paramLabel = "K",
      description =
          "Give each command K lines, as {1} to {K}; the last command may get fewer. With 0, run the"
              + " command once for each line without passing the line.")
  private @Nullable Integer maxArgs;

  @Option(
      names = "--max-replace-args",
      paramLabel = "K",
      hidden = true,
      description = "The same as -N.")
  private @Nullable Integer maxArgsAlias;

  @Option(
      names = {"-L", "--max-lines"},
      paramLabel = "K",
      hidden = true,
      description =
          "Give each command K lines. With --pipe, each group of K lines stays in one block.")
  private @Nullable Integer maxLines;

  @Option(
      names = "-X",
      hidden = true,
      description =
          "Like -m, but repeat the whole word that contains {} for each item. For the items a and b, x{}y becomes xay xby.")
  private boolean fillAndRepeat;

  @Option(
      names = "-m",
      hidden = true,
      description =
          "Give each command many items, and divide the items among the commands that run at once.")
  private boolean fillAndSpread;

  @Option(
      names = "--xargs",
      hidden = true,
      description =
          "Give each command as many items as fit on its command line. Unlike -m, do not divide them among the commands that run at once.")
  private boolean fill;

  @Mixin private final BlockOptions blocks = new BlockOptions();

  @Option(
      names = "--max-item",
      paramLabel = "BYTES",
      converter = Converters.OfSize.class,
      description = "Maximum size of one item. Default: 1MiB, or 8MiB with --pipe.")
  private @Nullable Long maxItem;

  /** The value of {@code -n}, which the cluster's options parse. */
  private @Nullable Integer shortMaxArgs;

  private int parallelism = 1;
  private List<String> command = List.of();
  private Set<String> usedNames = Set.of();

  /** Takes the value of {@code -n}, if any, and the number of items that run at once. */
  void fitWorkers(@Nullable Integer count, int slots) {
    shortMaxArgs = count;
    parallelism = Math.max(1, slots);
  }

  /** Learns the command's placeholders, and tells the command how it receives its items. */
  void fitCommand(WorkOptions work) {
    command = work.decodedCommand();
    usedNames = csv() == null ? Set.of() : work.columnNames();
    if (blocks.enabled()) {
      work.pipeItems();
    } else if (count() == 0) {
      work.omitItems();
    } else if (fillAndRepeat) {
      work.repeatWords();
    }
  }

  /** Refuses options that contradict each other. */
  void check() {
    require(
        Stream.of(maxArgs, maxArgsAlias, shortMaxArgs).filter(Objects::nonNull).count() <= 1,
        "-n and -N both set the number of lines for a command: give one of them.");
    require(count() >= 0, "-N must not be negative.");
    require(maxLines == null || maxLines >= 1, "-L must be at least 1.");
    require(skipRows >= 0, "--skip-rows must not be negative.");
    require(
        trim == null || TRIM_SIDES.containsKey(trim),
        "--trim takes l, r, lr or n, not '%s'.".formatted(trim));
    require(
        format.delimiter == null || !format.delimiter.isEmpty(),
        "-d needs a delimiter. For paragraphs, use -d '\\n\\n'.");
    blocks.check();
    if (blocks.enabled()) {
      require(
          csv() == null && !format.jsonl && separator() == null && !fillsCommand(),
          "--pipe passes blocks on as they are: leave out --csv, --jsonl, --colsep, -X and -m.");
      require(trim == null, "--pipe passes blocks on as they are: leave out --trim.");
      require(count() > 0, "With --pipe, -N must be at least 1.");
      return;
    }
    require(
        headerLines() <= 1,
        "Without --pipe, a header has one line: use --header : or --skip-rows.");
    require(
        !isBatched() || (csv() == null && header == null),
        "-N, -X and -m give a command several rows, whose columns cannot keep their names: leave"
            + " them out with --csv and --header.");
    require(
        !format.jsonl || (separator() == null && header == null),
        "--colsep and --header are for lines, not for --jsonl.");
    String given = separator();
    require(
        csv() == null || given == null || given.matches("\\\\t|[^\"\r\n]"),
        "With --csv, the separator must be one character, as in --colsep ';'.");
  }

  /** Returns whether any option cuts, joins, trims or skips the records of the input. */
  boolean changesRecords() {
    return format() != ItemFormat.LINES
        || format.delimiter != null
        || separator() != null
        || header != null
        || skipRows > 0
        || skipFirstLine
        || skipBlank
        || trim != null
        || isBatched();
  }

  /** Returns whether a table's first line is taken for its header without {@code --header}. */
  boolean assumesHeader() {
    return csv() != null && header == null;
  }

  /** Returns the file of {@code --csv}. */
  @Nullable String csv() {
    return format.csv;
  }

  ItemFormat format() {
    if (blocks.enabled()) {
      return ItemFormat.BLOCKS;
    }
    if (format.jsonl || format.csv != null) {
      return format.jsonl ? ItemFormat.JSONL : ItemFormat.CSV;
    }
    return switch (delimiter().latin1()) {
      case "\n" -> ItemFormat.LINES;
      case "\0" -> ItemFormat.NUL;
      default -> ItemFormat.DELIMITED;
    };
  }

  /** Returns true if an item is made of several lines. */
  boolean isBatched() {
    return blocks.enabled() || fillsCommand() || count() > 1;
  }

  /** Returns the rule for a new Job. */
  InputRule rule() {
    boolean divided = blocks.enabled() ? blocks.dependsOnSlots() : fillAndRepeat || fillAndSpread;
    // With -N0 a blank line stands for one run of the command, like any other line.
    boolean cleaned = !raw && format().isText() && count() != 0;
    return InputRule.forNewJob(cleaned, divided ? parallelism : 0);
  }

  /**
   * Returns the cut that these options describe under a Job's rule.
   *
   * @param inputBytes the size of the input, or -1 if it is not a regular file
   */
  ItemCut cut(InputRule rule, InputNotices notices, long inputBytes) {
    long fallback = blocks.enabled() ? SizeLimits.MAX_ITEM_BYTES : SizeLimits.DEFAULT;
    long limit = Objects.requireNonNullElse(maxItem, fallback);
    SizeLimits.require("--max-item", SizeLimits.checkItemLimit(limit));
    int slots = rule.slots() > 0 ? rule.slots() : parallelism;
    Cleaning cleaning =
        new Cleaning(
            rule.cleaned(),
            rule.strict(),
            skipRows + (skipFirstLine ? 1 : 0),
            skipBlank,
            trim == null ? null : TRIM_SIDES.get(trim),
            notices);
    if (!blocks.enabled()) {
      return new ItemCut(
          format(), (int) limit, delimiter(), cleaning, table(), batching(slots), null);
    }
    BlockRule blockRule =
        new BlockRule(
            blocks.size(inputBytes, slots, (int) limit, notices),
            blocks.cutsAfterSize(),
            Objects.requireNonNullElse(givenCount(), 0),
            Objects.requireNonNullElse(maxLines, 1),
            blocks.recordEnd(delimiter()),
            blocks.recordStart(),
            headerLines());
    return new ItemCut(
        format(), (int) limit, delimiter(), cleaning, TableRule.DEFAULT, Batching.NONE, blockRule);
  }

  private TableRule table() {
    boolean tab = csv() != null && Objects.equals(separator(), "\\t");
    return TableRule.forCommand(tab ? "\t" : separator(), headerLines() > 0, usedNames, command);
  }

  private Batching batching(int slots) {
    if (!fillsCommand() || count() == 0) {
      return Batching.of(Math.max(1, count()));
    }
    List<String> repeated =
        command.stream()
            .flatMap(word -> Stream.of(word.split("\\s+", -1)))
            .filter(word -> BRACES.matcher(word).find())
            .toList();
    long copies = repeated.stream().flatMap(word -> BRACES.matcher(word).results()).count();
    return new Batching(
        givenCount() == null && maxLines == null ? Integer.MAX_VALUE : count(),
        (int) Math.max(1, copies),
        fillAndRepeat ? repeated.stream().mapToInt(word -> Bytes.utf8(word).size()).sum() : 0,
        fillAndRepeat || fillAndSpread ? slots : 1);
  }

  private boolean fillsCommand() {
    return fillAndRepeat || fillAndSpread || fill;
  }

  private @Nullable Integer givenCount() {
    return maxArgs != null ? maxArgs : maxArgsAlias != null ? maxArgsAlias : shortMaxArgs;
  }

  /** Returns the number of lines for one command. */
  private int count() {
    return Objects.requireNonNullElse(givenCount(), Objects.requireNonNullElse(maxLines, 1));
  }

  private @Nullable String separator() {
    return separator != null ? separator : separatorAlias;
  }

  private Bytes delimiter() {
    return format.delimiter != null
        ? BackslashEscapes.decode(format.delimiter)
        : Bytes.latin1(format.nul ? "\0" : "\n");
  }

  private int headerLines() {
    if (header == null) {
      return 0;
    }
    if (header.equals(":") || header.equals(".*\\n")) {
      return 1;
    }
    require(
        header.matches("[0-9]{1,6}"),
        "--header takes : for the first line, or a number of lines, not '%s'. Regular expressions are not supported."
            .formatted(header));
    return Integer.parseInt(header);
  }

  /** At most one of these. */
  static final class FormatOptions {
    @Option(
        names = {"-0", "--null"},
        description = "Items are separated by NUL bytes, as find -print0 writes them.")
    private boolean nul;

    @Option(
        names = {"-d", "--delimiter"},
        paramLabel = "TEXT",
        hidden = true,
        description = "Split the input into items at TEXT instead of at the ends of lines.")
    private @Nullable String delimiter;

    @Option(
        names = "--jsonl",
        description = "Read the input as JSON Lines: one JSON value per line.")
    private boolean jsonl;

    @Option(
        names = "--csv",
        paramLabel = "FILE",
        description =
            "Read items from a CSV or tab-separated file, one per row. The first line names the columns, which the command can use as {name}.")
    private @Nullable String csv;
  }

  /** Keeps a bare {@code --trim} from taking the command's name for its value. */
  static final class OptionalSides implements IParameterPreprocessor {
    @Override
    @SuppressWarnings("JdkObsolete") // picocli's interface has the Stack.
    public boolean preprocess(
        Stack<String> args, CommandSpec spec, ArgSpec option, Map<String, Object> info) {
      boolean attached = Objects.equals(info.get("separator"), "=");
      if (!attached && (args.isEmpty() || !TRIM_SIDES.containsKey(args.peek()))) {
        args.push("lr");
      }
      return false;
    }
  }
}
