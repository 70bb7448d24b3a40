package io.gleaner.coordinator.cli.options;

import static io.gleaner.settings.JobSettings.COLUMNS;
import static io.gleaner.settings.JobSettings.DRAIN;
import static io.gleaner.settings.JobSettings.ITEM_USE;
import static io.gleaner.settings.JobSettings.KEY_COLUMNS;
import static io.gleaner.settings.JobSettings.KNOWN_KEYS;
import static io.gleaner.settings.JobSettings.PYTHON;
import static io.gleaner.settings.JobSettings.SEND;
import static io.gleaner.settings.JobSettings.SEND_OUTPUT;
import static io.gleaner.settings.JobSettings.SHELL;
import static io.gleaner.settings.JobSettings.STDIN;

import io.gleaner.command.ArrayIndexUse;
import io.gleaner.command.CommandReading;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.ShellWords;
import io.gleaner.coordinator.control.StoredInputRules;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.input.UsedKeys;
import io.gleaner.coordinator.items.order.OrderFile;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.StartOrder;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.options.HandlerOptions;
import io.gleaner.placeholder.CommandStyle;
import io.gleaner.placeholder.CommandStyle.ItemUse;
import io.gleaner.placeholder.CommandWords;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.placeholder.EmptyCells;
import io.gleaner.placeholder.NumericHeader;
import io.gleaner.placeholder.TextTemplate;
import io.gleaner.process.ImpliedShell;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.JsonFields;
import io.gleaner.settings.OutputSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.settings.Setting;
import io.gleaner.software.Software;
import io.gleaner.statefolder.StateFolder;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The options that say what runs for each item. They are passed on to the workers. */
public final class WorkOptions extends HandlerOptions {
  private static final Set<String> DRY_RUN_OPTIONS = Set.of("--dry-run", "--dryrun");

  private @Nullable Bytes firstItem;

  /** Says whether the Job fails an item for its {@link EmptyCells}. */
  private BooleanSupplier checksCells = () -> true;

  /** Creates the options of {@code run}, which decides itself whether workers send their output. */
  public WorkOptions() {
    super(Set.of(SEND_OUTPUT));
  }

  /**
   * Passes the words from the first {@code :::} on to the item options, and turns on columns if the
   * items have them.
   */
  public void fit(ItemOptions items) {
    List<String> words = super.decodedCommand();
    items.fitCommand(this);
    items.combine(words.subList(SweepSigns.indexIn(words), words.size()));
    if (items.haveColumns() || (settings().isPython() && items.format() == ItemFormat.JSONL)) {
      set(COLUMNS, true);
    }
  }

  @Override
  public List<String> decodedCommand() {
    List<String> words = super.decodedCommand();
    return words.subList(0, SweepSigns.indexIn(words));
  }

  /** Returns the command's bytes. For items without columns, {1} is rewritten as {}. */
  @Override
  public List<Bytes> command() {
    List<Bytes> words = orItem(super.command().subList(0, decodedCommand().size()));
    CommandStyle style = style();
    return settings().columns()
        ? words
        : words.stream().map(word -> CommandWords.withoutFirstColumn(word, style)).toList();
  }

  /** Returns the column names that the placeholders of the command and its files could mean. */
  Set<String> columnNames() {
    return settings().columnNames(decodedCommand().stream().map(Bytes::utf8).toList());
  }

  private Set<String> namesOutsidePrograms() {
    return new JsonFields(settings(), command()).namesOutsidePrograms();
  }

  /** Refuses values after {@code :::} that are plainly wrong. */
  public void checkSweep(ItemOptions items, StoredInputRules stored) {
    List<String> words = super.decodedCommand();
    for (String word : words.subList(SweepSigns.indexIn(words), words.size())) {
      if (DRY_RUN_OPTIONS.contains(word) && stored.areStrict()) {
        throw GleanerException.configuration(
            "%s stands after :::, where it would be an item and the command would really run. Put it before the command. If it is meant as an item, give the items in a file with -a."
                .formatted(word));
      }
    }
    items.checkPairs(stored::areStrict);
    if (!settings().columns()
        && words.subList(SweepSigns.indexIn(words), words.size()).contains("")) {
      Optional<String> path =
          new EmptyCells(words(), settings().textsWithPlaceholders(command()))
              .pathEndedBy(Bytes.EMPTY);
      if (path.isPresent() && stored.areStrict()) {
        throw GleanerException.configuration(
            "A value after ::: is empty, and would be the last part of a path in %s, so that path would name a whole folder. Leave the value out, or write /. after its placeholder if the folder is meant."
                .formatted(path.get()));
      }
    }
  }

  /** Turns on columns if the command names a field of the items, as {@link JsonFields} has it. */
  public void findFields(ItemOptions items, StoredInputRules stored, CliContext context) {
    JsonFields fields =
        new JsonFields(settings(), decodedCommand().stream().map(Bytes::utf8).toList());
    if (fields.arePossible()
        && (items.fromQueue() ? fields.areExpected() : listHas(fields, items, stored, context))
        && stored.areStrict()) {
      set(COLUMNS, true);
    }
  }

  private static boolean listHas(
      JsonFields fields, ItemOptions items, StoredInputRules stored, CliContext context) {
    if (fields.areExpected()) {
      items.awaitFirstItem(context);
    }
    JsonFields.Search search = fields.search();
    items.preview(context, search::add);
    return search.sawItem()
        ? search.found()
        : stored.giveColumns().orElse(items.format() == ItemFormat.JSONL && fields.areExpected());
  }

  /** Tells the workers that the run has chosen the items, as it does for a refreshed Job. */
  public void followPlan() {
    set(JobSettings.PLANNED, true);
  }

  /**
   * Tells the workers to give each item its index, if the command was written for a Slurm array.
   */
  public void fitArrayIndex(CommandReading reading, StoredInputRules stored, CliContext context) {
    HandlerSettings fitted =
        new ArrayIndexUse(settings(), reading, context.env()).settings(stored::areStrict);
    for (Setting<Boolean> flag : List.of(JobSettings.ARRAY_INDEX, JobSettings.NEEDS_ARRAY_INDEX)) {
      if (fitted.get(flag)) {
        set(flag, true);
      }
    }
  }

  /** Writes each item to standard input only, as --pipe does. */
  void pipeItems() {
    set(STDIN, true);
    omitItems();
  }

  /** Runs the command without its item, as -N0 does. */
  void omitItems() {
    set(ITEM_USE, ItemUse.OMITTED);
  }

  /** Repeats a word such as pre{}post for each value of an item, as -X does. */
  void repeatWords() {
    set(ITEM_USE, ItemUse.PER_COLUMN);
  }

  /** Returns whether a shell was asked for, or the command can only be meant for one. */
  boolean usesShell() {
    return style().shell();
  }

  /** Reads a text with the same placeholders as the command. */
  TextTemplate template(String text) {
    return new TextTemplate(Bytes.utf8(text), settings().columns(), style().replace());
  }

  @Override
  public HandlerSettings settings() {
    return values().has(DRAIN) ? super.settings() : super.settings().withAttendedDrain();
  }

  /**
   * Returns a function that formats an item's command line for display, with the final name of its
   * output file.
   */
  public Function<WorkItem, Bytes> lines() {
    CommandWords words = words();
    OutputSettings output = settings().output();
    return item -> {
      ReplacementValues values = new ReplacementValues(item.body(), item.index(), 1);
      List<Bytes> line =
          words.readable(output == null ? values : values.writing(output.line(values)));
      return words.style().startsShell() ? line.get(0) : ShellWords.line(line);
    };
  }

  /** Returns the command with its placeholders. It has no words for a Java handler. */
  CommandWords words() {
    return settings().words(command());
  }

  /** Prints the command of each item, in the order in which they would start. */
  public void print(ItemCursor items, Optional<StartOrder> order, CliContext context) {
    OutputStream out = new BufferedOutputStream(context.out());
    // The output is flushed even after an error in the input, so that the lines before it are
    // printed.
    try (Closeable _ = out::flush;
        ItemCursor list = items;
        ItemCursor sorted = order.map(it -> inStartOrder(list, it)).orElse(null)) {
      ItemCursor cursor = sorted == null ? list : sorted;
      Function<WorkItem, Bytes> lines = lines();
      Set<String> keys = settings().keys();
      EmptyCells cells = new EmptyCells(words(), settings().textsWithPlaceholders(command()));
      for (WorkItem item = cursor.next(); item != null; item = cursor.next()) {
        out.write(lines.apply(item).array());
        out.write('\n');
        warnOfMissingKeys(item, keys, context);
        warnOfEmptyCell(item, cells, context);
      }
    } catch (IOException e) {
      CliContext.throwUnlessReaderLeft(e);
    }
  }

  /** Sorts items whose indexes may have gaps. */
  private static ItemCursor inStartOrder(ItemCursor items, StartOrder order) {
    LongColumn gaps = new LongColumn();
    AtomicInteger count = new AtomicInteger();
    ItemCursor sorted =
        OrderFile.temporary(
            items.map(item -> {
              gaps.set(count.get(), item.index() - count.get());
              return new WorkItem(count.getAndIncrement(), item.body());
            }),
            order);
    return sorted
        .map(item -> new WorkItem(item.index() + gaps.get((int) item.index()), item.body()))
        .closing(sorted::close);
  }

  private void warnOfEmptyCell(WorkItem item, EmptyCells cells, CliContext context) {
    try {
      cells.check(item.body());
    } catch (GleanerException e) {
      if (checksCells.getAsBoolean()) {
        context.say("item %s would fail: %s".formatted(item.index() + 1, e.getMessage()));
      }
    }
  }

  private static void warnOfMissingKeys(WorkItem item, Set<String> keys, CliContext context) {
    if (keys.isEmpty()) {
      return;
    }
    List<String> missing = CommandWords.withoutKey(keys, CommandWords.keysAmong(keys, item.body()));
    if (!missing.isEmpty()) {
      context.say(
          "item %s would fail: it lacks the key %s, which other items have."
              .formatted(item.index() + 1, Collections.min(missing)));
    }
  }

  /** Checks a command that runs on this machine, and gives it a shell if it needs one. */
  public void check(Map<String, String> env) {

    boolean asked = usesShell();
    if (ImpliedShell.isNeeded(decodedCommand(), style(), env)) {
      set(SHELL, true);
    }
    checkOptions();
    if (!asked
        && !settings().needsPreparation()
        && style().workdir() == null
        && !decodedCommand().isEmpty()) {
      CommandAdvice.requireProgram(decodedCommand(), words(), settings(), env);
    }
  }

  /** Checks a command that runs on other machines, without checking that its program exists. */
  public void checkWords() {
    sendPythonSource();

    if (ImpliedShell.isCertain(decodedCommand())) {
      set(SHELL, true);
    }
    checkOptions();
  }

  /** Sends the source of the {@code --python} function to the workers, as {@code --send} does. */
  private void sendPythonSource() {
    if (values().has(PYTHON)) {
      set(SEND, PythonHandler.sendingSource(values()).get(SEND));
    }
  }

  private void addAll(Setting<List<String>> setting, Collection<String> entries) {
    set(setting, Stream.concat(values().get(setting).stream(), entries.stream()).toList());
  }

  private void checkOptions() {
    checkCommand(
        command().stream().map(Bytes::text).toList(),
        "Give a command after --, as in: gleaner run -- wc -l {}"
            + (usesShell() ? "" : "%nTo run each line as a command, add --shell.".formatted()));
    // An empty value is refused with the other settings.
    if (settings().hasSoftware() && !values().get(JobSettings.SOFTWARE).isEmpty()) {
      Software.check(values().get(JobSettings.SOFTWARE));
    }
    if (words().addsItem() && !usesShell()) {
      CommandAdvice.refuseItemAsScriptName(decodedCommand());
    }
  }

  /** Checks the command against the first item, now or when it arrives. */
  public void checkItems(
      ItemOptions items, Optional<StartOrder> order, BooleanSupplier isStrict, CliContext context) {
    checksCells = isStrict;
    if (items.fromQueue() && settings().columns() && !settings().isStream()) {
      // No message can be seen in advance, and one that lacks a field must fail instead of running.
      addAll(KNOWN_KEYS, namesOutsidePrograms());
    }
    UsedKeys keys = keysToFind(items);
    if (keys.isIncomplete() || settings().mayHaveCounts(command())) {
      items.preview(context, item -> keys.add(noteIfFirst(item)));
      addAll(KNOWN_KEYS, keys.found());
    }
    items.check(
        context,
        first -> {
          HandlerSettings handler = settings();
          if (items.assumesHeader() && !handler.isStream()) {
            NumericHeader.check(handler.textsWithPlaceholders(command()), first, isStrict);
          }
          handler.checkFirst(command(), first, isStrict).forEach(context::say);
          if (!handler.columns() && !handler.isStream()) {
            checkWholeItem(first, isStrict, context);
          }
        });
    if (!settings().columns() && !settings().isStream()) {
      items.checkFirstMessage(first ->
          CommandAdvice.unsplitMessagesWarning(namesOutsidePrograms(), first.text())
              .ifPresent(context::say));
    }
    items.checkNeeds(settings().needs(), order, context);
  }

  /**
   * Checks an item that the command gets whole. It may have come too late for {@link #findFields}.
   */
  private void checkWholeItem(Bytes first, BooleanSupplier isStrict, CliContext context) {
    JsonFields fields = new JsonFields(settings(), command());
    GleanerException.refuseIf(
        fields.arePossible() && fields.areIn(first) && isStrict.getAsBoolean(),
        "The command names a field of the first item, which had not arrived when the run began. Add --columns to fill in the fields, or {} where the command expects the whole item.");
    CommandAdvice.unsplitItemsWarning(namesOutsidePrograms(), first.text()).ifPresent(context::say);
  }

  /**
   * Returns the first item that {@link #checkItems} has seen, or else that of an input that an
   * earlier run has kept.
   */
  public Optional<Bytes> firstItem(StateFolder folder) {
    JobFiles.keptInputs(folder)
        .forEach(file ->
            Spool.peek(
                file,
                item -> {
                  noteIfFirst(item);
                  return false;
                }));
    return Optional.ofNullable(firstItem);
  }

  private Bytes noteIfFirst(Bytes item) {
    if (firstItem == null) {
      firstItem = item;
    }
    return item;
  }

  /** Learns the keys of an input that an earlier run has kept, which need not be given again. */
  public void learnKeptKeys(ItemOptions items, StateFolder folder) {
    UsedKeys keys = keysToFind(items);
    if (keys.isIncomplete()) {
      JobFiles.keptInputs(folder).forEach(file -> Spool.peek(file, keys::add));
      addAll(KNOWN_KEYS, keys.found());
    }
  }

  /**
   * Makes the workers name rows by the given key, or else by the one that an earlier run has kept.
   */
  public void nameRows(ItemOptions items, StateFolder folder) {
    List<String> given = items.keyColumns();
    set(KEY_COLUMNS, given.isEmpty() ? JobFiles.itemNames(folder).keyColumns() : given);
  }

  /** Only JSON objects can differ in their keys. */
  private UsedKeys keysToFind(ItemOptions items) {
    HandlerSettings handler = settings();
    return new UsedKeys(
        !items.haveColumns() && handler.columns() && !handler.isStream()
            ? Set.copyOf(CommandWords.withoutKey(columnNames(), handler.keys()))
            : Set.of());
  }

  /** Warns of command lines that are valid but probably mistaken. */
  public void warn(CliContext context, Set<String> options, List<String> arguments) {
    List<String> command = decodedCommand();
    int beforeCommand = arguments.size() - super.decodedCommand().size();
    if (beforeCommand > 0 && !arguments.subList(0, beforeCommand).contains("--")) {
      CommandAdvice.misplacedOptionWarning(command).ifPresent(context::say);
    }
    if (!usesShell()) {
      CommandAdvice.operatorWarning(command).ifPresent(context::say);
    }
    super.decodedCommand().stream()
        .skip(command.size())
        .filter(word -> word.startsWith("--") && options.contains(word.split("=", 2)[0]))
        .forEach(
            word -> context.say(word + " is taken for an item: options go before the command."));
  }
}
