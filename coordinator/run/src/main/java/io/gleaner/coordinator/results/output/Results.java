package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.job.files.FolderLead;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.coordinator.owner.Ownership;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.results.place.PlaceRecorder;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.ledger.ItemResult;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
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

  private final @Nullable JobFiles files;
  private final OutputRecords outputs;
  private final List<Destination> destinations = new CopyOnWriteArrayList<>();
  private final List<Runnable> afterClosing = new ArrayList<>();

  private boolean followOnly;
  private @Nullable Path namedFile;
  private volatile boolean incomplete;
  private Consumer<ItemResult> listener = outcome -> {};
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
    this(log, attempts, itemNames, null);
  }

  private Results(
      ResultLog log, AttemptFolder attempts, ItemNames itemNames, @Nullable JobFiles files) {
    this.log = log;
    this.files = files;
    this.outputs = new OutputRecords(log, files);
    this.attempts = attempts;
    this.itemNames = itemNames;
    this.numbering = log.numbering();
    this.firstNumber = log.earlier().firstNumber();
    this.recalled = log.earlier().listedFrom();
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
    return new Results(log, files.attemptsOf(log), files.itemNames(), files);
  }

  /** Returns how messages name the items of these results. */
  public ItemNames itemNames() {
    return itemNames;
  }

  /** Returns what the collector knows and records about output files. */
  public OutputRecords outputs() {
    return outputs;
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

  /** Opens a destination, which is closed with these results. */
  public void deliverTo(Destination destination) {
    destinations.add(destination);
    destination.open(!incomplete);
  }

  /** Sets where the logs of workers on other machines are found. */
  public void readLogsFrom(LogFeed logs) {
    feed = logs;
  }

  List<LogFeed.Batch> feedAfter(long position) {
    return feed.after(position);
  }

  /** Returns whether no destination but standard output lacks these results of the log. */
  public boolean lacksOnlyOutput(BitSet lost) {
    Predicate<Destination> onlyPrints = it -> it.content() == Destination.Content.OUTPUT;
    return destinations.stream().anyMatch(onlyPrints)
        && destinations.stream()
            .allMatch(onlyPrints.or(it -> it.lacking(lost, new BitSet()).isEmpty()));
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
    BitSet failedInLog = numbering.toLog(failed);
    BitSet notInLog = log.lacking(numbering.toLog(ended), failedInLog);
    List<Destination> receivers =
        destinations.stream().filter(it -> it.content() != Destination.Content.ENTRY).toList();
    BitSet lacking = receivers.isEmpty() ? notInLog : new BitSet();
    receivers.forEach(it -> lacking.or(it.lacking(notInLog, failedInLog)));
    int first = numbering.toLog(0);
    return lacking.get(first, Math.max(first, lacking.length()));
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
        ? new FolderLead(session).tryToReserve(files.folder())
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
    destinations.forEach(Destination::update);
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
    return printed().isPresent();
  }

  /** Returns whether the lines of running attempts are printed too. */
  public boolean printsLive() {
    return printed().filter(PrintedResults::printsLive).isPresent();
  }

  /**
   * Prints new results. If the Job is {@code over}, it also prints those that wait for items which
   * never ended.
   */
  public void print(boolean over) {
    printed().ifPresent(it -> it.print(over));
  }

  /** Standard output may block, so it is not updated along with the other destinations. */
  private Optional<PrintedResults> printed() {
    return destinationsOf(PrintedResults.class).findAny();
  }

  private <T> Stream<T> destinationsOf(Class<T> type) {
    return destinations.stream().filter(type::isInstance).map(type::cast);
  }

  @Override
  public void close() {
    try (log;
        PrintedResults printing = printed().orElse(null)) {
      outputs.finish();
      destinations.stream().filter(it -> !it.equals(printing)).forEach(Destination::close);
      destinations.forEach(it -> it.finish(!incomplete));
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
    return Stream.concat(
        Stream.of(log), destinationsOf(LinesDestination.class).map(it -> it.lines));
  }
}
