package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.control.MessageList;
import io.gleaner.coordinator.control.RerunOptions;
import io.gleaner.coordinator.input.Combinations;
import io.gleaner.coordinator.input.FileItemSource;
import io.gleaner.coordinator.input.InputNotices;
import io.gleaner.coordinator.input.InputPreview;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemCut;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.input.ValueSource;
import io.gleaner.coordinator.items.order.Weigher;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.coordinator.revision.OutputClashes;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.InputRule;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemNeeds;
import io.gleaner.statefolder.StateFolder;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that say where the items come from. This class also opens that input. */
public final class ItemOptions {
  private static final String STANDARD_INPUT = "-";
  private static final String TYPING =
      "reading items from the terminal, one a line; end them with Ctrl-D.";

  @Option(
      names = {"-a", "--items"},
      paramLabel = "FILE",
      description =
          "Read items from this file, one per line; - is standard input. If you repeat this option, each combination of one line from each file is an item. Default: standard input.")
  private List<String> files = new ArrayList<>();

  @Option(
      names = "--arg-file",
      paramLabel = "FILE",
      hidden = true,
      description = "The same as --items.")
  private List<String> filesAlias = new ArrayList<>();

  @Option(
      names = {"--link", "--xapply"},
      hidden = true,
      description =
          "Pair the values of several lists by position, instead of running every combination.")
  private boolean link;

  @Mixin private final CutOptions cutting = new CutOptions();
  @Mixin private final QueueOptions queue = new QueueOptions();

  @Option(
      names = "--update",
      description =
          "Run a named Job again with a list that may have changed: run only the items that are new or have failed. With gleaner run, prefer --refresh, which also detects changed files.")
  public boolean update;

  @Option(
      names = "--refresh",
      description =
          "Bring a named Job up to date: run only the items that are new, failed or changed, and give the results of the whole list. An item counts as changed if its input files, its output file or the cells that it uses in its table row have changed.")
  public boolean refresh;

  /**
   * Says whether opening the Job has read the whole list, and has stored the items that the Job
   * gets.
   */
  public BooleanSupplier planned = () -> false;

  /** Whether opening the Job has compared the files of its finished items. */
  public BooleanSupplier comparedFiles = () -> false;

  @Option(
      names = "--key",
      paramLabel = "COLUMN",
      description =
          "With --update, identify each item by this column (a name or a number) instead of by its whole content. When Gleaner mentions an item, it then shows this column's value instead of the whole row. Can be repeated.")
  public List<KeyColumn> key = new ArrayList<>();

  /** Set for a run that is started again, whose pipe an earlier run has stored to its end. */
  @Option(names = "--kept-input", hidden = true)
  private boolean keptInput;

  @Option(names = "--client-extend", hidden = true)
  private boolean extend;

  /** Whether standard input follows the {@link ClientProtocol}. */
  boolean fromClient;

  /** The input, if it can be read again. */
  private @Nullable ItemSource source;

  /** The copy of an input that can be read only once, after it has been opened. */
  private volatile @Nullable Spool spool;

  /** The only input, unless there are {@link #combined} ones. */
  private String input = STANDARD_INPUT;

  /** The sources that are held in memory; empty if the items come from one file or pipe. */
  private List<ValueSource> combined = List.of();

  private boolean combinesPipes;

  /** An input that can be read only once, after {@link #preview} has opened it. */
  private @Nullable InputStream previewed;

  /** The beginning of that input. */
  private byte[] beginning = new byte[0];

  /** The rule of the Job, once it is known to differ from the one that the options ask for. */
  private @Nullable InputRule keptRule;

  private InputNotices notices = new InputNotices();
  private Consumer<Bytes> firstCheck = first -> {};
  private Consumer<Bytes> messageCheck = first -> {};

  /** Takes GNU parallel's {@code -n} and the number of items that run at once. Call it first. */
  public void fitWorkers(@Nullable Integer maxArgs, int parallelism) {
    cutting.fitWorkers(maxArgs, parallelism);
  }

  /** Lets a table or a queue replace the list that the compose file always names first. */
  public void dropDefaultList() {
    if ((cutting.csv() != null || fromQueue()) && !files.isEmpty()) {
      files = files.subList(1, files.size());
    }
  }

  /** Fits the items and the command to each other. Call it before {@link #combine}. */
  void fitCommand(WorkOptions work) {
    cutting.fitCommand(work);
  }

  /**
   * Takes the words from the first {@code :::} on as sources of items, and checks that the input
   * options agree.
   */
  public void combine(List<String> words) {
    cutting.check();
    require(!(update && refresh), "--refresh does all that --update does: leave --update out.");
    require(
        key.isEmpty() || update || refresh,
        "--key only identifies items for an update: add --update.");
    require(
        key.isEmpty() || !cutting.isBatched(), "--key cannot be combined with -N: leave one out.");
    require(
        files.isEmpty() || filesAlias.isEmpty(),
        "-a and --arg-file are the same option: use one of the two for all files.");
    Sweep sweep = Sweep.parse(files.isEmpty() ? filesAlias : files, words);
    queue.check();
    if (fromQueue()) {
      require(sweep.isEmpty(), "The items come from --from-queue or from a list, not from both.");
      require(
          !cutting.changesRecords() && key.isEmpty(),
          "With --from-queue, each message is one item: leave out --key, and options that cut the input, such as --csv, --jsonl, -0, --colsep, -N, --trim and --pipe. The command can name the fields of a JSON body, as in {order}.");
    }
    String table = cutting.csv();
    if (table != null) {
      require(
          sweep.isEmpty(),
          words.isEmpty()
              ? "--csv names the file itself: leave -a out."
              : "The items come from --csv or from the values after :::, not from both.");
      input = table;
    } else if (sweep.onlyFile().isPresent()) {
      input = sweep.onlyFile().get();
    } else if (!sweep.isEmpty()) {
      require(
          format() != ItemFormat.BLOCKS,
          "--pipe cuts one file or standard input into blocks: leave out ::: and further files.");
      combined = sweep.read();
      combinesPipes = sweep.hasPipe();
      source();
    }
  }

  /** Returns whether the items are the messages of a queue. */
  public boolean fromQueue() {
    return queue.isGiven();
  }

  /**
   * Returns the list of messages, or null without {@code --from-queue}. Of this class's methods,
   * those that read the input do not apply to such a list.
   */
  public @Nullable MessageList messages(
      @Nullable JobName job, CommonOptions common, Optional<Path> resultFile) {
    if (!fromQueue()) {
      return null;
    }
    require(job != null, "--from-queue needs a name for the Job and its log: add --job NAME.");
    return new MessageList(
            queue.source(Objects.requireNonNull(job), cut().maxItemBytes(), common),
            rule(),
            update || refresh,
            resultFile)
        .whenFirstItem(first -> messageCheck.accept(first));
  }

  /** Sets who looks at the first message of a queue. It may warn, but must not refuse it. */
  void checkFirstMessage(Consumer<Bytes> check) {
    messageCheck = check;
  }

  /** Returns the columns that {@code --key} names, if any. */
  public List<String> keyColumns() {
    return key.stream().map(KeyColumn::name).toList();
  }

  /** Returns whether the list may differ from that of the Job's last run. */
  public boolean mayChange() {
    return update || refresh || planned.getAsBoolean();
  }

  /** Returns what the options ask of the Job's earlier results. */
  public RerunOptions.Mode mode() {
    return refresh
        ? RerunOptions.Mode.REFRESH
        : update ? RerunOptions.Mode.UPDATE : RerunOptions.Mode.REPEAT;
  }

  /** Returns whether the input is cut into columns. */
  public boolean haveColumns() {
    return combined.size() > 1 || cut().hasColumns();
  }

  /** Returns what the items are made of. */
  public ColumnRecord.Kind kind() {
    if (!haveColumns()) {
      return ColumnRecord.Kind.WHOLE;
    }
    return cutting.isBatched() ? ColumnRecord.Kind.BATCHES : ColumnRecord.Kind.ROWS;
  }

  public ItemFormat format() {
    return cutting.format();
  }

  /** Returns the rule that the options ask for, which applies to a new Job. */
  public InputRule rule() {
    return cutting.rule();
  }

  /** Reads the input by the Job's own rule from now on, whatever the options ask for. */
  public void follow(InputRule rule, CliContext context) {
    if (rule.forNewLineage().equals(rule())) {
      return;
    }
    keptRule = rule;
    notices = new InputNotices();
    source = null;
    if (rule.cleaned() && !rule().cleaned() && format().isText()) {
      context.say(
          "this job cleans its input, as it did when it was started, so --raw-items has no effect."
              + " To keep every byte, %s.".formatted(context.frontEnd().word(Remedy.ANOTHER_NAME)));
    } else if (canReadAgain()) {
      firstItem().ifPresent(this::warnIfNotCleaned);
    }
  }

  private ItemCut cut() {
    boolean regularFile = format() == ItemFormat.BLOCKS && canReadAgain();
    long bytes = regularFile ? Path.of(input).toFile().length() : -1;
    return cutting.cut(keptRule == null ? rule() : keptRule, notices, bytes);
  }

  private boolean standardInput() {
    return !fromQueue() && combined.isEmpty() && input.equals(STANDARD_INPUT);
  }

  /**
   * Returns whether a file is part of the input: an input file, redirected standard input, or a
   * value after {@code :::}.
   */
  boolean readFrom(Path file) {
    Stream<String> names =
        combined.isEmpty()
            ? Stream.of(standardInput() ? "/dev/stdin" : input)
            : combined.stream()
                .flatMap(each ->
                    each instanceof ValueSource.Arguments arguments
                        ? arguments.values().stream().map(Bytes::text)
                        : Stream.of(each.name()));
    return Files.exists(file) && names.anyMatch(name -> isSame(name, file));
  }

  static boolean isSame(String name, Path file) {
    try {
      return Files.isSameFile(Path.of(name), file);
    } catch (IOException | InvalidPathException e) {
      // There is no file of that name.
      return false;
    }
  }

  /** Returns whether the input can be read more than once, and so need not be spooled. */
  public boolean canReadAgain() {
    return !combined.isEmpty()
        || (!fromQueue() && !standardInput() && FileItemSource.canReadAgain(Path.of(input)));
  }

  /**
   * Shows items in order, without consuming them, until {@code wantsMore} returns false. Of a pipe
   * it shows those that arrive promptly. A mistake in the input ends the preview silently.
   */
  void preview(CliContext context, Predicate<Bytes> wantsMore) {
    if (typed() || fromQueue()) {
      return;
    }
    try (ItemCursor cursor = canReadAgain() ? source().items() : peek(context)) {
      WorkItem item = cursor.next();
      while (item != null && wantsMore.test(item.body())) {
        item = cursor.next();
      }
    } catch (GleanerException e) {
      // The real reading reports it. Here it may only be a line that has not arrived in full.
    }
  }

  /** Makes {@link #preview} show the first item of a pipe, however long that takes to arrive. */
  void awaitFirstItem(CliContext context) {
    if (pipe().isPresent() && !typed() && !fromClient) {
      String end = cut().delimiter().latin1();
      readBeginning(context, seen -> Bytes.wrap(seen).latin1().stripLeading().contains(end));
    }
  }

  private ItemCursor peek(CliContext context) {
    readBeginning(context, seen -> true);
    ItemCut cut = cutting.cut(rule(), new InputNotices(), -1);
    return cut.read(new ByteArrayInputStream(beginning), input, first -> {});
  }

  private void readBeginning(CliContext context, Predicate<byte[]> isEnough) {
    if (previewed == null) {
      InputPreview stream = new InputPreview(stream(context));
      previewed = stream;
      beginning = stream.peek(isEnough);
    }
  }

  /** Refuses lists of different lengths that are paired, unless the Job has begun with them. */
  public void checkPairs(BooleanSupplier isStrict) {
    if (!combined.isEmpty() && source() instanceof Combinations lists) {
      lists.requireEqualPairs(isStrict);
    }
  }

  /**
   * Returns whether the first line is taken for a header although no option says that it is one.
   */
  boolean assumesHeader() {
    return cutting.assumesHeader();
  }

  /**
   * Registers a check of the first item. It runs now if the input can be read again, and otherwise
   * when the item arrives.
   */
  public void check(CliContext context, Consumer<Bytes> first) {
    firstCheck = first;
    if (canReadAgain()) {
      firstItem().ifPresent(this::checkFirst);
    }
  }

  /**
   * Checks the resources and time limits that the items state. Of a pipe, it checks only the
   * columns of the first item.
   */
  void checkNeeds(ItemNeeds needs, Optional<StartOrder> order, CliContext context) {
    if (canReadAgain()) {
      source().check(needs, Weigher.cellCheck(order)).forEach(context::say);
    } else {
      firstCheck = firstCheck.andThen(first -> needs.checkFirst(first).forEach(context::say));
    }
  }

  /** Refuses items whose outputs clash, if the input can be read again. */
  public void checkOutputs(HandlerSettings handler, List<Bytes> command) {
    if (canReadAgain()) {
      OutputClashes.refuse(handler, command, () -> source().items());
    }
  }

  private Optional<WorkItem> firstItem() {
    try (ItemCursor cursor = source().items()) {
      return Optional.ofNullable(cursor.next());
    }
  }

  /**
   * Warns if an uncleaned item has a carriage return or a byte order mark. They are invisible, and
   * cause confusing failures.
   */
  private void warnIfNotCleaned(WorkItem first) {
    String text = first.body().text();
    if (keptRule != null
        && !keptRule.cleaned()
        && rule().cleaned()
        && (text.endsWith("\r") || text.startsWith("\uFEFF"))) {
      notices.add(
          "not cleaned",
          "the first item has a carriage return or a byte order mark, and the command gets it too:"
              + " this job keeps every byte, as it did when it was started. A new Job would clean"
              + " the list.");
    }
  }

  /** Returns the input as a source. Call it only if {@link #canReadAgain} is true. */
  private ItemSource source() {
    if (source == null) {
      source =
          combined.isEmpty()
              ? FileItemSource.open(Path.of(input), cut())
              : new Combinations(combined, cut(), link);
    }
    return source;
  }

  /** Opens the input for a single pass. */
  public ItemCursor read(CliContext context, LongConsumer endCheck) {
    notices.deliverTo(context::say);
    if (canReadAgain()) {
      return source().items();
    }
    InputStream in = stream(context);
    String name = standardInput() ? "standard input" : input;
    return cut().read(ItemCut.checked(in, endCheck), name, this::checkFirst);
  }

  /** Opens an input that can be read only once. */
  public InputStream stream(CliContext context) {
    if (previewed != null) {
      return previewed;
    }
    if (!standardInput()) {
      return FileItemSource.stream(Path.of(input));
    }
    return fromClient ? ClientProtocol.untilEndMark(context.in()) : context.in();
  }

  private void checkFirst(WorkItem item) {
    firstCheck.accept(item.body());
    warnIfNotCleaned(item);
    key.forEach(column -> column.require(item));
  }

  /** Returns the name of the only input, such as {@code -}, if it can be read only once. */
  public Optional<String> pipe() {
    return canReadAgain() || fromQueue() ? Optional.empty() : Optional.of(input);
  }

  /** Returns whether one of several sources of items can be read only once. */
  public boolean combinesPipes() {
    return combinesPipes;
  }

  /**
   * Returns whether the items come from a terminal, or are known to be stored. Either way, the
   * input is read only if no earlier run has stored it.
   */
  public boolean typed() {
    return standardInput() && (keptInput || Terminal.isStandardInput());
  }

  /**
   * Returns whether the command is repeated without its input, as a Job that has stored a pipe
   * allows: at a terminal, or with {@code </dev/null}.
   */
  public boolean leavesInputOut() {
    return typed() || (standardInput() && isSame("/dev/stdin", Path.of("/dev/null")));
  }

  /** Returns whether the input may continue after the end that it had in an earlier run. */
  public boolean mayBeLonger() {
    return extend && !leavesInputOut();
  }

  /** Opens the input for a caller that reads all of it before filling. */
  public ItemCursor readAll(CliContext context, LongConsumer endCheck) {
    if (typed()) {
      context.say(TYPING);
    }
    return read(context, endCheck);
  }

  /**
   * Opens the input for filling; the caller closes it. An input that can be read only once is
   * copied to a spool. If an earlier run completed the spool, the input may be left out, but must
   * be the same if it is given. {@code endCheck} is called at the end of such an input, and throws
   * if it was cut short.
   *
   * @param mayGrow whether further items may follow those of a completed spool
   */
  public ItemSource open(
      JobFiles files, boolean mayGrow, CliContext context, LongConsumer endCheck) {
    notices.deliverTo(context::say);
    boolean listed = planned.getAsBoolean() && Spool.hasEnd(files.items());
    if (!listed && canReadAgain()) {
      return source() instanceof FileItemSource file ? file.countingAhead() : source();
    }
    Spool kept = new Spool(files.items());
    try {
      if (!listed && !(typed() && kept.complete())) {
        if (mayBeLonger()) {
          kept.removeEnd();
        }
        if (mayGrow && kept.complete()) {
          kept.allowMoreItems();
        } else {
          say(kept, context);
        }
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
    if (spool.complete() && !fromClient) {
      context.remark(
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

  /**
   * Returns the words that introduce the command for resuming. They ask for the input again if it
   * was not all stored.
   */
  public String toGoOn(StateFolder folder) {
    Spool begun = spool;
    // If the list may change, a stored input may belong to the previous list.
    boolean kept =
        begun == null ? !mayChange() && JobFiles.keepWholeInput(folder) : begun.complete();
    if (canReadAgain() || fromQueue() || kept) {
      return "Resume with: ";
    }
    String read =
        begun == null
            ? "not all was"
            : begun.count() == 1 ? "1 item was" : begun.count() + " items were";
    return "Of its input %s read: to go on, pipe the same input, from its beginning, into: "
        .formatted(read);
  }
}
