package io.gleaner.coordinator.results.output;

import io.gleaner.config.JobName;
import io.gleaner.config.OutputFolders;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.PlanNote;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.results.joblog.ContinuedJobLog;
import io.gleaner.coordinator.results.joblog.JobLog;
import io.gleaner.coordinator.results.joblog.SkippedItems;
import io.gleaner.coordinator.results.place.PlaceRecorder;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.ResultOutput;
import io.gleaner.coordinator.store.ResultSink;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.ledger.ItemResult;
import io.gleaner.settings.ItemInputs;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongPredicate;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A Job's collected results on this machine, and the destinations that show them. One thread
 * collects and another may print, so a slow reader does not hold up collecting.
 */
public final class Results implements AutoCloseable {
  private final ResultLog log;
  private final AtomicBoolean following = new AtomicBoolean();
  private final AttemptFolder attempts;
  private final ItemNames itemNames;

  private final ItemNumbering numbering;
  private final PlaceRecorder place;

  /** The number in the log that corresponds to 0 in the current ledger. */
  private final long firstNumber;

  /**
   * The offset after the results that a rewritten log keeps only for items that have left the list.
   */
  private final long listedFrom;

  private OutputStamps outputStamps = OutputStamps.NONE;
  private volatile OutputRules outputRules = OutputRules.NONE;
  private volatile @Nullable CopyReport copyReport;

  private final List<Copy> copies = new ArrayList<>();
  private @Nullable PrintedResults printed;
  private @Nullable ResultTable table;
  private @Nullable JobFiles files;
  private boolean current;
  private boolean followOnly;
  private @Nullable Path namedFile;
  private @Nullable ResultFolder folder;
  private boolean onlyPrints;
  private Predicate<BitSet> jobLogHas = items -> true;

  private volatile boolean incomplete;
  private Consumer<ItemResult> listener = outcome -> {};
  private final List<Runnable> afterClosing = new ArrayList<>();
  private long recalled;
  private volatile LogFeed feed = LogFeed.NONE;

  /** Wraps a log, beside which large outputs wait until they are committed. */
  public Results(ResultLog log) {
    this(
        log,
        new AttemptFolder(log.file().toAbsolutePath().resolveSibling("attempts")),
        ItemNames.WITHOUT_KEY);
  }

  /**
   * Wraps a log, which has no destinations yet. Closing this closes the log.
   *
   * @param attempts where large outputs wait until they are committed
   */
  public Results(ResultLog log, AttemptFolder attempts, ItemNames itemNames) {
    this.log = log;
    this.attempts = attempts;
    this.itemNames = itemNames;
    this.numbering = log.numbering();
    this.firstNumber = log.earlier().firstNumber();
    this.listedFrom = log.earlier().rewritten() == null ? 0 : log.earlier().bytes();
    this.recalled = listedFrom;
    this.place = new PlaceRecorder(log.file(), log.earlier());
  }

  /** Opens a Job's results for collecting. {@code file} is its log, or a file that replaces it. */
  public static Results open(JobFiles files, Path file) {
    return of(files, files.openLog(file));
  }

  /** Opens a Job's results for reading, while another process may be collecting them. */
  public static Results follow(JobFiles files, Path file) {
    return of(files, files.followLog(file));
  }

  private static Results of(JobFiles files, ResultLog log) {
    Results results = new Results(log, files.attemptsOf(log), files.itemNames());
    results.files = files;
    PlacedFiles placed = null;
    if (log.file().equals(files.results())
        && (!files.folder().job().isGenerated() || files.plan().isPresent())) {
      results.outputStamps =
          new OutputStamps(files.stamps(), results.numbering, /* acceptsLosses= */ false);
      placed = new PlacedFiles(files.placedFiles(), files::workingFolder);
    }
    results.outputRules =
        new OutputRules(
            placed,
            files.plan().filter(PlanNote::refreshed).isPresent(),
            OutputRules.NONE.inputs(),
            /* editsInPlace= */ false,
            new OutputFolders(files.folder(), files.uid()));
    files.itemInputs().ifPresent(results::protectInputs);
    return results;
  }

  /** Returns how messages name the items of these results. */
  public ItemNames itemNames() {
    return itemNames;
  }

  /** Returns where the collector records the output files that it puts into place. */
  public OutputStamps outputStamps() {
    return outputStamps;
  }

  /** Returns the report that all collectors of these results share. Closing finishes it. */
  public synchronized CopyReport copyReport(Consumer<String> notices) {
    CopyReport report = copyReport == null ? new CopyReport(notices) : copyReport;
    copyReport = report;
    return report;
  }

  /** Returns what the collector knows about the files that outputs replace. */
  public OutputRules outputRules() {
    return outputRules;
  }

  /**
   * Tells the collector how to find the inputs of an item, which workers that send their outputs
   * cannot see.
   */
  public void protectInputs(ItemInputs inputs) {
    OutputRules rules = outputRules;
    outputRules =
        new OutputRules(
            rules.placed(),
            rules.hidesCopies(),
            inputs::of,
            inputs.editsInPlace(),
            rules.folders());
  }

  /** Lets the collector go on without an output that was deleted before it was put into place. */
  public void acceptLostOutputs() {
    outputStamps = new OutputStamps(outputStamps.journal(), numbering, /* acceptsLosses= */ true);
  }

  /** Notes the user's file of JSON Lines, which may have results that the log lacks. */
  public void name(Path file) {
    namedFile = file;
  }

  /** Returns the user's file of JSON Lines, unless it is open as the log or as a copy. */
  public Optional<Path> unopenedFile() {
    return Optional.ofNullable(namedFile).filter(file -> !isWriting(file));
  }

  /**
   * Returns whether the log is the user's file, so that a result counts only if it is written
   * there.
   */
  public boolean isLogNamed() {
    return namedFile != null && ResultPlace.isSameFile(namedFile, log.file());
  }

  /** Returns whether this process has locked a file, which it must therefore not open again. */
  public boolean isWriting(Path file) {
    return openLogs().anyMatch(it -> it.isClaimed() && ResultPlace.isSameFile(it.file(), file));
  }

  /** Adds a step that follows once the user's files are complete and closed. */
  public void afterClosing(Runnable step) {
    afterClosing.add(step);
  }

  /** Keeps another file of JSON Lines up to date with the log. */
  public void copyTo(Path file) {
    ResultLog copy = log.copy(file);
    // The results of earlier lists are skipped if the copy has them already.
    boolean hasEarlier = copy.lacking(log.earlier().standing(), new BitSet()).isEmpty();
    copies.add(new Copy(copy, hasEarlier ? log.earlier().bytes() : 0));
  }

  /**
   * Keeps a job log in GNU parallel's format up to date. Throws a configuration error if the file
   * holds anything else.
   */
  public void listIn(Path file, Function<ItemResult, Bytes> command, boolean parallelExitValues) {
    JobLog list = new JobLog(file, command, parallelExitValues);
    jobLogHas = list::hasKeptLinesFor;
    Copy copy = new Copy(list, listedFrom);
    copies.add(copy);
    if (log.earlier().wasEverRewritten()) {
      list.allowRewriting();
    }
    if (log.beganWithoutLog() || incomplete) {
      list.keepAll();
      copy.update();
    } else {
      list.goOn(copy::update);
    }
  }

  /** Appends to a job log that earlier Jobs began; this Job has the items that they left. */
  public void continueList(
      Path file,
      Function<ItemResult, Bytes> command,
      boolean parallelExitValues,
      SkippedItems skipped) {
    ContinuedJobLog list = new ContinuedJobLog(file, command, parallelExitValues, skipped);
    jobLogHas = BitSet::isEmpty;
    copies.add(new Copy(list, 0));
    list.readExistingLines();
  }

  /**
   * Keeps a folder per item up to date. Throws a configuration error if {@code path} holds the
   * results of another Job.
   *
   * @param note the file in which an earlier release may have kept the folder's ownership
   * @param pastLogs the logs of the items that were done before an update
   * @param again whether to write the results that the folder already has again
   * @return how many results of earlier lists were written before and are gone from the folder
   */
  public int copyToFolder(Path path, JobName job, Path note, LogFolder pastLogs, boolean again) {
    Function<OwnPath, LoggedErrors> errors =
        scratch ->
            new LoggedErrors(scratch, log, new LogFolder(attempts), pastLogs, this::feedAfter);
    ResultFolder opened =
        ResultFolder.open(path, job, note, log.earlier(), errors, again, !incomplete);
    folder = opened;
    Copy copy = new Copy(opened, listedFrom);
    copies.add(copy);
    if (!again) {
      copy.update();
    }
    return opened.goneCount();
  }

  /** Gives a sink each current result once it is durable, beginning with the stored ones. */
  public void reportTo(ResultSink sink) {
    copies.add(new Copy(sink, 0, log::isNewest));
  }

  /** Prints the lines of running attempts as they come. Call it after {@link #printTo}. */
  public void printLive(LiveLines.Display display) {
    if (printed != null) {
      printed.printLive(
          new LiveLines(new LogFolder(attempts), this::feedAfter, display, InstantSource.system()));
    }
  }

  /** Sets where the logs of workers on other machines are found. */
  public void readLogsFrom(LogFeed logs) {
    feed = logs;
  }

  private List<LogFeed.Batch> feedAfter(long position) {
    return feed.after(position);
  }

  /** Writes a table of all results on closing, provided that {@link #refresh} has been called. */
  public void tabulateIn(ResultTable file) {
    // This finds the lines that are damaged within, before the results are checked.
    long unused = log.read(0, entry -> {});
    if (!incomplete) {
      file.announceReplacement(log);
    }
    table = file;
  }

  /**
   * Prints the outputs with this printer, which is closed at the end. With {@code whole}, outputs
   * that runs of earlier lists have printed are printed again.
   */
  public void printTo(OutputPrinter printer, boolean keepOrder, boolean whole) {
    printed =
        new PrintedResults(log, printer, keepOrder, whole ? listedFrom : log.earlier().shown());
  }

  /** Notes that nothing but the standard output of the items and a job log is delivered. */
  public void deliverOnlyOutput() {
    onlyPrints = true;
  }

  /** Returns whether no destination but standard output lacks these results of the log. */
  public boolean lacksOnlyOutput(BitSet lost) {
    return onlyPrints && jobLogHas.test(lost);
  }

  /** Sets what is printed along with each output. Call it after {@link #printTo}. */
  public void decorate(Function<ItemResult, Decoration> decoration) {
    if (printed != null) {
      printed.decorate(decoration);
    }
  }

  /** Adds a listener for each newly collected result. It is called on the collecting thread. */
  public void tell(Consumer<ItemResult> who) {
    listener = listener.andThen(who);
  }

  /**
   * Passes the current list's stored results to the consumer in order, continuing after those of
   * the previous call. They have the ledger's indexes, which are negative for items that were done
   * before an update.
   */
  public void recall(Consumer<ItemResult> who) {
    recalled =
        log.read(
            recalled,
            entry -> {
              ItemResult result = entry.outcome();
              if (numbering.isInLedger(result.index()) || log.isNewest(entry)) {
                who.accept(numbering.toLedger(result));
              }
            });
  }

  /** Returns the log. Its indexes also count the items of earlier lists. */
  public ResultLog log() {
    return log;
  }

  /** Returns the folder in which large outputs wait until they are committed. */
  public AttemptFolder attempts() {
    return attempts;
  }

  /** Returns the readable length of the log, in bytes. */
  public long bytes() {
    return log.end();
  }

  /** Returns about how many results have come from the current ledger. */
  public long next() {
    return Math.max(0, log.next() - firstNumber);
  }

  /** Returns a result of the ledger with the number and the index that it has in the log. */
  public ItemResult inLog(ItemResult outcome) {
    return outcome.moved(firstNumber, numbering.earlierItems());
  }

  /** Returns whether a result of the ledger is not in the log yet. */
  public boolean lacks(ItemResult outcome) {
    GleanerException.refuseIf(
        !log.earlier().stands(numbering.toLog(outcome.index())),
        "An item has added others, which a refreshed Job cannot have. Run the list under another --job, without --refresh.");
    return log.lacks(inLog(outcome));
  }

  /** Adds a result that was fetched from the ledger, and that the log {@linkplain #lacks lacks}. */
  public void add(ItemResult outcome) {
    log.accept(inLog(outcome));
    listener.accept(outcome);
  }

  /**
   * Prepares a process that does not collect for adding results, which only it will see. Returns
   * false if they would have to go into the user's file, which another process is writing.
   */
  public boolean beginAdding() {
    if (isLogNamed()) {
      return log.isClaimed();
    }
    log.continueInCopy();
    return true;
  }

  /**
   * Adds the results of another log of this Job that this one lacks, from a byte offset on. Returns
   * the offset at which to continue.
   */
  public long addFrom(ResultLog other, long from) {
    AtomicBoolean added = new AtomicBoolean();
    long end =
        other.read(
            from,
            entry -> {
              ItemResult result = entry.outcome();
              if (log.lacks(result) && !ResultOutput.isLost(result) && beginAdding()) {
                log.accept(result);
                added.set(true);
              }
            });
    if (added.get()) {
      log.sync();
    }
    return end;
  }

  /**
   * Returns those of the ledger's ended items of which the destinations have no result.
   *
   * @param failed the ended items for which a failure is enough
   */
  public BitSet lacking(BitSet ended, BitSet failed) {
    BitSet inLog = log.lacking(numbering.toLog(ended), numbering.toLog(failed));
    if (printed == null) {
      openLogs().forEach(lines -> inLog.and(lines.lacking(inLog, numbering.toLog(failed))));
    }
    int first = numbering.toLog(0);
    BitSet lacking = inLog.get(first, Math.max(first, inLog.length()));
    ResultFolder written = folder;
    if (written != null && printed == null) {
      for (int index = lacking.nextSetBit(0); index >= 0; index = lacking.nextSetBit(index + 1)) {
        lacking.set(index, !written.has(numbering.toLog(index), failed.get(index)));
      }
    }
    return lacking;
  }

  /**
   * Returns the results of earlier lists that the log lacks and the ledger does not count, by their
   * indexes in the log.
   */
  public BitSet lackingEarlier() {
    EarlierResults earlier = log.earlier();
    return earlier.doneOutsideLedger() == 0
        ? new BitSet()
        : log.lacking(earlier.standing(), new BitSet());
  }

  /** Sets whether results are missing, so that no fuller file may be replaced. */
  public void setIncomplete(boolean missing) {
    incomplete = missing;
  }

  public boolean isIncomplete() {
    return incomplete;
  }

  /** Returns the record of this log as the place where results are collected. */
  public PlaceRecorder place() {
    return place;
  }

  /** Records in the ledger that results are collected in this log. */
  public void recordPlace(JobSession session) {
    place.record(session, bytes() > 0);
  }

  /**
   * Makes all results durable, also in the user's files. After that the ledger may discard them.
   */
  public void sync() {
    log.sync();
    refresh();
  }

  /** Tries to become the log's writer, and returns false while another process is. */
  public boolean claim(JobSession session) {
    if (followOnly || !(log.isClaimed() || mayWriteFromThisNode(session))) {
      log.revalidate();
      return false;
    }
    return log.claim();
  }

  private boolean mayWriteFromThisNode(JobSession session) {
    if (files == null) {
      return true;
    }
    return log.file().equals(files.results())
        ? session.tryToReserve(files.folder())
        : Ownership.elsewhere(files.folder()).isEmpty();
  }

  /** Throws if this process has lost the Job's state folder to another. */
  public void requireNotReplaced() {
    if (files != null) {
      files.folder().requireNotReplaced();
    }
  }

  /** Sets whether {@link #claim} leaves the log to another process even if it seems to be free. */
  public void followOnly(boolean wanted) {
    followOnly = wanted;
  }

  /** Reads what another process has added, and updates the user's files. */
  public void refresh() {
    log.refresh();
    current = true;
    copies.forEach(Copy::update);
  }

  /** Returns true the first time that it is called by a process that follows another's log. */
  public boolean beginFollowing() {
    return !following.getAndSet(true);
  }

  /**
   * Returns whether any item's newest result is a failure, so that {@link #putBack} may be needed.
   */
  public boolean hasFailures() {
    return log.hasFailures();
  }

  /** Marks which failed items are being retried, so that their failures no longer count. */
  public void putBack(LongPredicate items) {
    log.putBack(index -> numbering.isInLedger(index) && items.test(numbering.toLedger(index)));
  }

  /** Returns whether outputs are printed. */
  public boolean prints() {
    return printed != null;
  }

  /** Returns whether the lines of running attempts are printed too. */
  public boolean printsLive() {
    return printed != null && printed.printsLive();
  }

  /**
   * Prints new results. If the Job is {@code over}, it also prints those that wait for items which
   * never ended.
   */
  public void print(boolean over) {
    if (printed != null) {
      printed.update(over);
    }
  }

  @Override
  public void close() {
    try (log;
        PrintedResults printing = printed) {
      Optional.ofNullable(copyReport).ifPresent(CopyReport::finish);
      copies.forEach(copy -> copy.file.close());
      if (table != null && current) {
        requireNotReplaced();
        table.write(log, !incomplete);
      }
      requireNamedFileInPlace();
      afterClosing.forEach(Runnable::run);
    }
  }

  /** Throws if the user's file no longer has what was written to it. */
  private void requireNamedFileInPlace() {
    for (ResultLog lines : openLogs().toList()) {
      if (namedFile != null
          && lines.isClaimed()
          && lines.file().equals(namedFile)
          && lines.file().toFile().length() < lines.end()) {
        throw GleanerException.permanent(
            "Results are missing from %s, because it was moved, deleted or emptied while they were written. To see what can be restored, run gleaner results %s --results FILE."
                .formatted(namedFile, log.job()));
      }
    }
  }

  private Stream<ResultLog> openLogs() {
    return Stream.concat(Stream.of(log), copies.stream().map(copy -> copy.file))
        .filter(ResultLog.class::isInstance)
        .map(ResultLog.class::cast);
  }

  private final class Copy {
    private final ResultSink file;
    private final Predicate<ResultLog.Entry> wanted;
    private long at;

    Copy(ResultSink file, long at) {
      this(file, at, entry -> !log.hasLostOutput(entry.outcome().index()));
    }

    Copy(ResultSink file, long at, Predicate<ResultLog.Entry> wanted) {
      this.wanted = wanted;
      this.file = file;
      this.at = at;
    }

    void update() {
      long unused =
          log.read(
              at,
              entry -> {
                if (wanted.test(entry)) {
                  file.accept(entry.outcome());
                }
                // The offset advances with each entry, so that a retry after a failed write repeats
                // nothing.
                at = entry.end();
              });
      file.sync();
    }
  }
}
