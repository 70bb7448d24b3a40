package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.input.ItemDigest;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.upgrade.FolderUpgrade;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.OutputFolder;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.failure.Advice;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.platform.RawArguments;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemInputs;
import io.gleaner.statefolder.Note;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.Function;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The files that a coordinator keeps for a Job in its state folder. Their names contain the Job's
 * uid, so the files of a deleted Job are never mistaken for those of a later Job with the same
 * name. The files and the folder are created only when needed.
 *
 * @param deliveredBeforeUpgrade see {@link io.gleaner.ledger.redis.StoredJob}
 */
public record JobFiles(StateFolder folder, String uid, OptionalLong deliveredBeforeUpgrade) {

  /** The uid of the {@linkplain #newDraft drafts}. */
  private static final String DRAFT = "draft";

  /** Begins the names of the records of what was printed, such as {@link StateEntry#SHOWN_FILE}. */
  private static final String SHOWN = "shown-";

  private static final String KEY_COLUMNS = StateEntry.KEY_COLUMNS.fileName();

  /** What precedes the name of an entry that is kept beside the user's results instead. */
  private static final String HIDDEN = ".gleaner-";

  private static final int MAX_OUTPUT_FILES = 20;

  private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9-]");

  /** Creates the files of a Job whose results are all in its log. */
  public JobFiles(StateFolder folder, String uid) {
    this(folder, uid, OptionalLong.empty());
  }

  /** Returns the file with the copy of an input that can be read only once, such as a pipe. */
  public Path items() {
    return entries().file(StateEntry.ITEMS);
  }

  /** Returns the file with the order in which the items start, if the Job sorts them. */
  public Path order() {
    return entries().file(StateEntry.ORDER);
  }

  /**
   * Returns true if a folder has a log of results, which runs of release 0.1.0-SNAPSHOT
   * (2026-11-28) did not keep.
   */
  public static boolean keepResults(StateFolder folder) {
    return !folder.names(StateEntry.RESULTS::equals).isEmpty();
  }

  /** Returns whether a folder has a complete copy of its last Job's input. */
  public static boolean keepWholeInput(StateFolder folder) {
    return keptInputs(folder).stream().anyMatch(Spool::hasEnd);
  }

  /** Returns the files in which a folder keeps inputs that could be read only once. */
  public static List<Path> keptInputs(StateFolder folder) {
    return folder.names(StateEntry.ITEMS::equals).stream().map(folder::file).toList();
  }

  /** Returns the folder that holds the streams of the Job's attempts. It may not exist. */
  public AttemptFolder attempts() {
    return new AttemptFolder(entries().file(StateEntry.ATTEMPTS));
  }

  /** Returns the folder that holds the logs of the Job's attempts. It may not exist. */
  public LogFolder logs() {
    return new LogFolder(attempts());
  }

  /**
   * Returns the folder with the logs of items that earlier versions of the list have done, and that
   * the ledger does not have. Their indexes are those in the log of results. It may not exist.
   */
  public LogFolder pastLogs() {
    return new LogFolder(new AttemptFolder(entries().file(StateEntry.PAST_LOGS)));
  }

  /** Returns how the Job's items are named for people. */
  public ItemNames itemNames() {
    return itemNames(folder);
  }

  /**
   * Returns how the items of a folder's Job are named: by the key that it was last given, if any.
   */
  public static ItemNames itemNames(StateFolder folder) {
    return new ItemNames(folder.note(KEY_COLUMNS).stream().flatMap(String::lines).toList());
  }

  /** Stores a Job's key, so that later runs and other commands name its rows by it. */
  public static void keepKey(StateFolder folder, List<String> columns) {
    folder.create().write(KEY_COLUMNS, String.join("\n", columns));
  }

  /** Returns the file that holds the log of collected results. */
  public Path results() {
    return entries().file(StateEntry.RESULTS);
  }

  /** Returns whether the Job's log is in this folder, or was meant to continue one here. */
  public boolean hasLog() {
    return Files.exists(results()) || earlier().bytes() > 0;
  }

  /** Returns the name of a log that is kept beside the user's results instead of in this folder. */
  public String hiddenLogName() {
    return HIDDEN + entries().name(StateEntry.RESULTS);
  }

  /**
   * Deletes the files of attempts that wait beside a log. The log and its large outputs are deleted
   * too, if it has the {@linkplain #hiddenLogName hidden name}.
   */
  public void deleteHiddenFilesAt(Path log) {
    OwnPath.ifNamedAfter(attemptsBeside(log), entries().uid()).orElseThrow().deleteQuietly();
    try {
      if (log.endsWith(hiddenLogName())) {
        for (Path part : List.of(OutputFolder.beside(log).path(), log)) {
          OwnPath.ifNamedAfter(part, entries().uid()).orElseThrow().delete();
        }
      }
    } catch (IOException e) {
      throw FileErrors.writing(log, e);
    }
  }

  /**
   * Opens a result log for appending. {@code file} is {@link #results} or a file that replaces it.
   */
  public ResultLog openLog(Path file) {
    return upgraded(ResultLog.open(file, folder.job().value(), earlier(), isOwnLog(file)));
  }

  /**
   * Returns whether another process has the result log open for appending. Do not call it while
   * this process has the log open, because that would release its lock.
   */
  boolean resultsAreInUse() {
    try {
      if (Files.exists(results())) {
        new AppendChannel(results()).close();
      }
      return false;
    } catch (GleanerException e) {
      return e.kind() == ErrorKind.TRANSIENT;
    }
  }

  /** Opens a result log for reading while another process may be appending to it. */
  public ResultLog followLog(Path file) {
    return upgraded(ResultLog.follow(file, folder.job().value(), earlier(), isOwnLog(file)));
  }

  private boolean isOwnLog(Path file) {
    return file.equals(results()) || file.endsWith(hiddenLogName());
  }

  private ResultLog upgraded(ResultLog log) {
    deliveredBeforeUpgrade.ifPresent(count -> log.continueAfter(upgrade().delivered(count)));
    return log;
  }

  /** Returns the folder in which large outputs wait until they are added to this log. */
  public AttemptFolder attemptsOf(ResultLog log) {
    // If the user's own file is the log, the state folder may be small or may not last.
    return log.file().equals(results())
        ? attempts()
        : new AttemptFolder(attemptsBeside(log.file()));
  }

  private Path attemptsBeside(Path log) {
    return log.toAbsolutePath().resolveSibling(HIDDEN + entries().name(StateEntry.ATTEMPTS));
  }

  private FolderUpgrade upgrade() {
    return new FolderUpgrade(folder, entries().uid());
  }

  /** Describes what the Job's log has from earlier versions of its list. */
  public EarlierResults earlier() {
    return required(StateEntry.EARLIER, EarlierResults::parse)
        .orElseGet(() -> EarlierResults.none(uid));
  }

  /** Durably stores what {@link #earlier} returns. */
  public void keepEarlier(EarlierResults earlier) {
    entries().write(Map.of(StateEntry.EARLIER, earlier.json()));
  }

  /**
   * Returns whether this Job has inherited results from earlier versions of its list. Those must be
   * kept when the Job ends.
   */
  public boolean haveEarlier() {
    EarlierResults earlier = earlier();
    return earlier.rewritten() == null
        ? Files.exists(entries().file(StateEntry.EARLIER))
        : earlier.firstNumber() > 0;
  }

  /** Returns how many items of the list were done by earlier Jobs with the same name. */
  public int doneBefore() {
    return earlier().doneOutsideLedger();
  }

  /** Returns the counts of the whole list, given the ledger's state of this Job. */
  public ListCounts counts(JobSnapshot job) {
    return ListCounts.of(job, OptionalLong.empty(), earlier().kept());
  }

  /**
   * Returns the record of the files that the items of all versions of the list have put in place.
   */
  public Path placedFiles() {
    return folder.file(StateEntry.PLACED_FILES.fileName());
  }

  /** Returns the journal of what the results were made from. */
  public StampJournal stamps() {
    return new StampJournal(entries().file(StateEntry.STAMPS));
  }

  /** Stores a run's patterns, for any other command that puts its outputs in place. */
  public void keepFilePatterns(HandlerSettings handler) {
    if (folder.exists()) {
      folder.write(StateEntry.FILE_PATTERNS.fileName(), ItemInputs.format(handler));
    }
  }

  /** Returns what finds the inputs of an item, by the patterns of the last run with an output. */
  public Optional<ItemInputs> itemInputs() {
    return folder.read(StateEntry.FILE_PATTERNS.fileName()).text().flatMap(ItemInputs::parse);
  }

  /** Returns the inputs, with their placeholders, that the last refresh has declared. */
  public List<String> declaredInputs() {
    return entries()
        .read(StateEntry.INPUTS)
        .text()
        .filter(text -> !text.isEmpty())
        .map(text -> List.of(text.split("\0", -1)))
        .orElse(List.of());
  }

  /** Returns a clause for each damaged note about what the results were made from. */
  public List<String> damagedRecords() {
    return Stream.of(StateEntry.WORKING_FOLDER, StateEntry.INPUTS)
        .filter(entry -> entries().read(entry).isDamaged())
        .map(this::describeDamage)
        .toList();
  }

  String describeDamage(StateEntry entry) {
    return "its record of %s is missing or damaged (%s)"
        .formatted(entry.purpose(), entries().file(entry));
  }

  /** Returns an empty set of notes, which are written together. */
  public JobNotes notes() {
    return new JobNotes(entries());
  }

  /** Returns what the Job remembers of its plan, if it was made from one. */
  public Optional<PlanNote> plan() {
    return required(StateEntry.PLAN, PlanNote::parse);
  }

  /**
   * Returns the length and checksum of the list, if the Job keeps results by their positions in it.
   */
  public Optional<ItemDigest.HighWaterMark> plannedList() {
    return plan().filter(note -> earlier().rewritten() != null).map(PlanNote::list);
  }

  /** Durably stores the note that {@link #plan} returns. */
  public void keepPlan(PlanNote note) {
    entries().write(Map.of(StateEntry.PLAN, note.text()));
  }

  /** Returns whether {@code --refresh} has made any version of a folder's Job. */
  public static boolean wereRefreshed(StateFolder folder) {
    return Stream.concat(
            JobEntries.having(StateEntry.PLAN, folder).stream()
                .map(it -> new JobFiles(folder, it.uid())),
            left(folder).map(JobFiles::draft).stream())
        .flatMap(files -> files.plan().stream())
        .anyMatch(PlanNote::refreshed);
  }

  /** Records that a run has finished, and how many bytes of the result log it has printed. */
  public void noteShown(long bytes) {
    entries().write(Map.of(StateEntry.ENDED, Long.toString(bytes)));
  }

  /**
   * Returns how many bytes of the result log the last finished run had printed, or 0 if no run has
   * finished.
   */
  public long shownBytes() {
    // A power cut may have left the file empty. Printing results twice is better than not printing
    // them.
    return entries()
        .read(StateEntry.ENDED)
        .text()
        .filter(it -> it.matches("[0-9]{1,18}"))
        .map(Long::parseLong)
        .orElse(0L);
  }

  /**
   * Returns an empty place for the files of the next Job of this name, which {@link #leave} hands
   * on.
   */
  public JobFiles newDraft() {
    discardDraft();
    draft().folder.create();
    return draft();
  }

  /** Removes what was prepared for the next Job of this name. */
  public void discardDraft() {
    folder.delete(entries().name(StateEntry.NEXT));
    folder.delete(entries().name(StateEntry.NEXT_FILES));
    upgrade().discardNextList();
  }

  private JobFiles draft() {
    return new JobFiles(
        new StateFolder(folder.job(), entries().file(StateEntry.NEXT_FILES)), DRAFT);
  }

  /** Returns the parameters of the next Job of this name, which early releases did not store. */
  public Optional<String> nextParameters() {
    return required(StateEntry.NEXT_PARAMETERS, text -> text);
  }

  /** Durably stores what {@link #nextParameters} returns. */
  public void keepParameters(String parameters) {
    entries().write(Map.of(StateEntry.NEXT_PARAMETERS, parameters));
  }

  /**
   * Durably records that the next Job of this name inherits the results and the new list. This Job
   * may be deleted afterwards.
   */
  public void leave(EarlierResults results) {
    AppendChannel.syncFolder(draft().folder.create().path());
    entries().write(Map.of(StateEntry.NEXT, results.json()));
  }

  /** Returns the files that a Job has left for its successor, if no Job has taken them over yet. */
  public static Optional<JobFiles> left(StateFolder folder) {
    return JobEntries.having(StateEntry.NEXT, folder).stream()
        .map(it -> new JobFiles(folder, it.uid()))
        .findFirst();
  }

  /** Returns the file from which workers read the command for each item. */
  public Path command() {
    return entries().file(StateEntry.COMMAND);
  }

  /**
   * Writes the command file and returns its path, or returns null for an empty command. Arguments
   * are written as bytes, because they may not be valid text in this locale.
   */
  public @Nullable Path keepCommand(List<Bytes> words) {
    if (words.isEmpty()) {
      return null;
    }
    try {
      return DiskSpace.insist(command(), () -> Files.write(command(), RawArguments.join(words)));
    } catch (IOException e) {
      throw FileErrors.opening(command(), e);
    }
  }

  /**
   * Adds the working folder of the Job's commands to the notes. Unless {@code mayChange} is set,
   * throws a configuration error if an earlier run may have used another folder, where the same
   * command may refer to other files.
   */
  public void runIn(String here, boolean mayChange, JobNotes notes) {
    boolean unknown = entries().read(StateEntry.WORKING_FOLDER).isDamaged();
    if (unknown && !mayChange) {
      throw GleanerException.configuration(
          Advice.of(
              "Job %s cannot go on, because %s. If it was started in this folder, %s once.",
              folder.job(), describeDamage(StateEntry.WORKING_FOLDER), Remedy.KEEP_RESULTS));
    }
    String before = workingFolder().orElse(here);
    if (!mayChange && !before.equals(here)) {
      throw GleanerException.configuration(
          Advice.of(
              "Job %s was started in the folder %s, and its command may refer to different files here. For the files in this folder, %s. To go on with this Job, run it in that folder, or %s to keep its results and run any remaining items here.",
              folder.job(), before, Remedy.ANOTHER_NAME, Remedy.KEEP_RESULTS));
    }
    if (!before.equals(here)) {
      CheckpointPlaces.leaveFolder(folder);
    }
    notes.put(StateEntry.WORKING_FOLDER, here);
  }

  /** Returns the folder that {@link #runIn} has recorded, if any. */
  public Optional<String> workingFolder() {
    return entries().read(StateEntry.WORKING_FOLDER).text().filter(it -> !it.isEmpty());
  }

  /** Returns the digests of the scripts and variables with which the results were made. */
  Note sources() {
    return entries().read(StateEntry.SOURCES);
  }

  /** Returns whether a run of this Job has recorded here what it made the results from. */
  public boolean knowSources() {
    return !(sources() instanceof Note.Absent);
  }

  /** Returns the file that records which cluster runs the Job's workers. It may not exist. */
  public Path cluster() {
    return entries().file(StateEntry.CLUSTER);
  }

  /** Records which cluster runs the Job's workers. */
  public void keepCluster(String note) {
    entries().write(Map.of(StateEntry.CLUSTER, note));
  }

  /** Returns the file that records which results were printed to an output destination. */
  public Path shown(String place) {
    return folder.file(SHOWN + place + "-" + entries().uid());
  }

  /**
   * Returns the terminals and files for which {@link #shown} says what standard output has been
   * given.
   */
  public List<String> outputPlaces() {
    int end = ("-" + entries().uid()).length();
    return entries()
        .names(it -> it == StateEntry.SHOWN_TERMINAL || it == StateEntry.SHOWN_FILE)
        .stream()
        .map(name -> name.substring(SHOWN.length(), name.length() - end))
        .toList();
  }

  /**
   * Forgets what was printed to all but the most recently used files. A script that redirects each
   * run to a new file would otherwise leave a note each time.
   */
  public void forgetOldOutputFiles() {
    entries().names(StateEntry.SHOWN_FILE::equals).stream()
        .map(name -> Map.entry(name, folder.file(name).toFile().lastModified()))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .skip(MAX_OUTPUT_FILES)
        .forEach(note -> folder.delete(note.getKey()));
  }

  /** Deletes what a refresh does not keep. Call it only when no worker is running. */
  public void clearForRefresh() {
    folder.names(it -> it.is(StateEntry.Fate.REMOVED_ON_REFRESH)).forEach(folder::delete);
  }

  /**
   * Returns whether items that were published earlier may be missing from the queue. The flag stays
   * set until they have been published again.
   */
  public boolean mayMissItems() {
    return Files.exists(entries().file(StateEntry.REPUBLISH));
  }

  /** Sets or clears the flag that says that published items may be missing from the queue. */
  public void mayMissItems(boolean possible) {
    if (possible) {
      entries()
          .write(
              Map.of(
                  StateEntry.REPUBLISH, "The queue was new although items had been published.\n"));
    } else {
      folder.delete(entries().name(StateEntry.REPUBLISH));
    }
  }

  /** Does what {@link #prepare(Notices)} does, in a folder that no other Job has ever used. */
  public JobFiles prepare() {
    return prepare(Notices.NONE);
  }

  /**
   * Calls {@link #takeOver()}, and then clears the folder of other Jobs with this name. Those with
   * results are saved or set aside, and the files of the rest are removed.
   */
  public JobFiles prepare(Notices notices) {
    takeOver();
    new SavedResults(folder).saveAllBut(entries(), notices);
    new UnknownResults(folder).setAsideAllBut(entries(), notices);
    List<String> all = folder.names(StateEntry::hasUid);
    List<String> own = entries().names(entry -> true);
    all.stream().filter(name -> !own.contains(name)).forEach(folder::delete);
    return this;
  }

  /**
   * Creates the folder if necessary, converts files of older releases, and takes over the files
   * that were set aside or that an earlier Job left for this one.
   */
  public JobFiles takeOver() {
    folder.create();
    new UnknownResults(folder).restore(entries());
    upgrade().run();
    left(folder).filter(other -> !other.entries().equals(entries())).ifPresent(this::takeOver);
    return this;
  }

  private void takeOver(JobFiles other) {
    Optional<EarlierResults> left = other.required(StateEntry.NEXT, EarlierResults::parse);
    if (left.isEmpty()) {
      // Another process of this Job has just completed the takeover.
      return;
    }
    JobEntries old = other.entries();
    JobEntries drafts = other.draft().entries();
    // Write this first, because a process that finds the inherited results needs it to interpret
    // them.
    keepEarlier(left.get());
    // A rewritten log has other offsets and numbers, so its drafts replace all that refers to
    // those.
    StateEntry.Fate kept =
        left.get().rewritten() == null
            ? StateEntry.Fate.KEPT_ON_UPDATE
            : StateEntry.Fate.KEPT_ON_REFRESH;
    old.moveTo(entries(), entry -> entry.is(kept));
    drafts.moveTo(entries(), entry -> entry != StateEntry.NOTES);
    upgrade().adoptNextList(old.uid());
    AppendChannel.syncFolder(folder.path());
    Set<StateEntry> inherited = drafts.listed();
    old.listed().stream().filter(entry -> entry.is(kept)).forEach(inherited::add);
    entries().write(Map.of(), inherited);
    old.delete(entry -> entry != StateEntry.NEXT);
    // Delete this last, so that the next process completes the takeover if this one is killed.
    old.delete(StateEntry.NEXT::equals);
  }

  /**
   * Reads a note without which the Job's files cannot be understood, and throws if it is damaged.
   *
   * @param parser throws an {@link IllegalArgumentException} for a text that is not valid
   */
  private <T> Optional<T> required(StateEntry entry, Function<String, T> parser) {
    Note note = entries().read(entry);
    if (note.isDamaged()) {
      throw damaged(entry, null);
    }
    try {
      return note.text().map(parser);
    } catch (IllegalArgumentException e) {
      throw damaged(entry, e);
    }
  }

  private GleanerException damaged(StateEntry entry, @Nullable Throwable cause) {
    return GleanerException.permanent(
        "The file %s of job %s is missing or damaged. Restore it from a backup, or start anew with gleaner delete %2$s. Until then, the Job's results stay in %s, as JSON Lines."
            .formatted(entries().file(entry), folder.job(), results()),
        cause);
  }

  /** The uid comes from the ledger, which other programs can write to, so it is made safe. */
  JobEntries entries() {
    return new JobEntries(folder, UNSAFE.matcher(uid).replaceAll("_"));
  }
}
