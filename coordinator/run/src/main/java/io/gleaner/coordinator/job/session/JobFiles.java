package io.gleaner.coordinator.job.session;

import io.gleaner.config.StateFolder;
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
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.ItemNames;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.ledger.JobSummary;
import io.gleaner.process.RawArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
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
  private static final Pattern JOB_FILE_NAME =
      Pattern.compile(
          "(items|shown|republish|results|command|cluster|earlier|ended|known|list|next|folder|attempts|sources|order|sorting|past|stamps|plan|inputs)-.*");

  /**
   * The prefix of the file that tells the next Job of this name to inherit an earlier Job's files.
   */
  private static final String NEXT = "next-";

  /** The uid of the {@linkplain #newDraft drafts}. */
  private static final String DRAFT = "draft";

  /** The file that lists the key columns, one on each line. It outlasts updates of the Job. */
  private static final String KEY_COLUMNS = "key-columns";

  private static final int MAX_OUTPUT_FILES = 20;

  private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9-]");

  /** Creates the files of a Job whose results are all in its log. */
  public JobFiles(StateFolder folder, String uid) {
    this(folder, uid, OptionalLong.empty());
  }

  /** Returns the file with the copy of an input that can be read only once, such as a pipe. */
  public Path items() {
    return file("items");
  }

  /** Returns the file with the order in which the items start, if the Job sorts them. */
  public Path order() {
    return file("order");
  }

  /** Returns true if a folder has a log of results, which runs of release c732534 did not keep. */
  public static boolean keepResults(StateFolder folder) {
    return names(folder).stream().anyMatch(name -> name.startsWith("results-"));
  }

  /** Returns whether a folder has a complete copy of its last Job's input. */
  public static boolean keepWholeInput(StateFolder folder) {
    return keptInputs(folder).stream().anyMatch(Spool::hasEnd);
  }

  /** Returns the files in which a folder keeps inputs that could be read only once. */
  public static List<Path> keptInputs(StateFolder folder) {
    return names(folder).stream()
        .filter(name -> name.startsWith("items-"))
        .map(folder::file)
        .toList();
  }

  /** Returns the folder that holds the streams of the Job's attempts. It may not exist. */
  public AttemptFolder attempts() {
    return new AttemptFolder(file("attempts"));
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
    return new LogFolder(new AttemptFolder(file("past")));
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
    return file("results");
  }

  /**
   * Opens a result log for appending. {@code file} is {@link #results} or a file that replaces it.
   */
  public ResultLog openLog(Path file) {
    return upgraded(ResultLog.open(file, folder.job().value(), earlier()));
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
    return upgraded(ResultLog.follow(file, folder.job().value(), earlier()));
  }

  private ResultLog upgraded(ResultLog log) {
    deliveredBeforeUpgrade.ifPresent(count -> log.continueAfter(upgrade().delivered(count)));
    return log;
  }

  /** Returns the folder in which large outputs wait until they are added to this log. */
  public AttemptFolder attemptsOf(ResultLog log) {
    // If the user's own file is the log, the state folder may be small or may not last.
    Path hidden = log.file().toAbsolutePath().resolveSibling(".gleaner-" + named("attempts"));
    return log.file().equals(results()) ? attempts() : new AttemptFolder(hidden);
  }

  private FolderUpgrade upgrade() {
    return new FolderUpgrade(folder, safeUid());
  }

  /** Describes what the Job's log has from earlier versions of its list. */
  public EarlierResults earlier() {
    return EarlierResults.read(file("earlier"), uid);
  }

  /**
   * Returns whether this Job has inherited results from earlier versions of its list. Those must be
   * kept when the Job ends.
   */
  public boolean haveEarlier() {
    EarlierResults earlier = earlier();
    return earlier.rewritten() == null ? Files.exists(file("earlier")) : earlier.firstNumber() > 0;
  }

  /** Returns how many items of the list were done by earlier Jobs with the same name. */
  public int doneBefore() {
    return earlier().doneOutsideLedger();
  }

  /** Returns the counts of the whole list, given the ledger's state of this Job. */
  public ListCounts counts(JobSummary job) {
    return ListCounts.of(job, OptionalLong.empty(), earlier().kept());
  }

  /** Returns the journal of what the results were made from. */
  public StampJournal stamps() {
    return new StampJournal(file("stamps"));
  }

  /** Returns the inputs, with their placeholders, that the last refresh has declared. */
  public List<String> declaredInputs() {
    return read("inputs")
        .filter(text -> !text.isEmpty())
        .map(text -> List.of(text.split("\0", -1)))
        .orElse(List.of());
  }

  /** Stores what {@link #declaredInputs} returns. */
  public void keepDeclaredInputs(List<String> templates) {
    folder.write(named("inputs"), String.join("\0", templates));
  }

  /** Returns what the Job remembers of its plan, if it was made from one. */
  public Optional<PlanNote> plan() {
    return read("plan").map(PlanNote::parse);
  }

  /**
   * Returns the length and checksum of the list, if the Job keeps results by their positions in it.
   */
  public Optional<ItemDigest.HighWaterMark> plannedList() {
    return plan().filter(note -> earlier().rewritten() != null).map(PlanNote::list);
  }

  /** Durably stores the note that {@link #plan} returns. */
  public void keepPlan(PlanNote note) {
    folder.writeDurably(named("plan"), note.text());
  }

  /** Returns whether {@code --refresh} has made any version of a folder's Job. */
  public static boolean wereRefreshed(StateFolder folder) {
    return names(folder).stream()
            .filter(name -> name.startsWith("plan-") && !name.endsWith(".new"))
            .flatMap(name -> folder.note(name).stream())
            .anyMatch(note -> PlanNote.parse(note).refreshed())
        || left(folder)
            .flatMap(files -> files.draft().plan())
            .filter(PlanNote::refreshed)
            .isPresent();
  }

  /** Records that a run has finished, and how many bytes of the result log it has printed. */
  public void noteShown(long bytes) {
    folder.write(named("ended"), Long.toString(bytes));
  }

  /**
   * Returns how many bytes of the result log the last finished run had printed, or 0 if no run has
   * finished.
   */
  public long shownBytes() {
    // A power cut may have left the file empty. Printing results twice is better than not printing
    // them.
    return read("ended").filter(it -> it.matches("[0-9]+")).map(Long::parseLong).orElse(0L);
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
    Stream.of("next", "list", "list-draft").map(this::named).forEach(folder::delete);
  }

  private JobFiles draft() {
    return new JobFiles(new StateFolder(folder.job(), file("list-draft")), DRAFT);
  }

  /** Returns the file that holds the parameters of the next Job of this name, until that exists. */
  public Path parameters() {
    return file("list-parameters");
  }

  /** Durably keeps the next Job's parameters in {@link #parameters}. */
  public void keepParameters(String parameters) {
    folder.writeDurably(named("list-parameters"), parameters);
  }

  /**
   * Durably records that the next Job of this name inherits the results and the new list. This Job
   * may be deleted afterwards.
   */
  public void leave(EarlierResults results) {
    AppendChannel.syncFolder(draft().folder.create().path());
    folder.writeDurably(named("next"), results.json());
  }

  /** Returns the files that a Job has left for its successor, if no Job has taken them over yet. */
  public static Optional<JobFiles> left(StateFolder folder) {
    return names(folder).stream()
        .filter(name -> name.startsWith(NEXT) && !name.endsWith(".new"))
        .map(name -> new JobFiles(folder, name.substring(NEXT.length())))
        .findFirst();
  }

  /** Returns the file from which workers read the command for each item. */
  public Path command() {
    return file("command");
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
   * Records the working folder of the Job's commands. Unless {@code mayChange} is set, throws a
   * configuration error if an earlier run used another folder, where the same command may refer to
   * other files.
   */
  public void runIn(String here, boolean mayChange) {
    String before = workingFolder().orElse(here);
    GleanerException.refuseIf(
        !mayChange && !before.equals(here),
        "Job %s was started in the folder %s, and its command may refer to different files here. Use another --job for the files in this folder. To go on with this Job, run it in that folder, or add --new-command to keep its results and run any remaining items here."
            .formatted(folder.job(), before));
    if (!before.equals(here)) {
      CheckpointPlaces.leaveFolder(folder);
    }
    folder.write(named("folder"), here);
  }

  /** Returns the folder that {@link #runIn} has recorded, if any. */
  public Optional<String> workingFolder() {
    return read("folder").filter(it -> !it.isEmpty());
  }

  /** Returns what {@link #keepSources} has stored, if anything. */
  Optional<String> sources() {
    return read("sources");
  }

  /** Stores the digests of the scripts and variables with which the results were made. */
  void keepSources(String digests) {
    folder.write(named("sources"), digests);
  }

  /** Returns the file that records which cluster runs the Job's workers. It may not exist. */
  public Path cluster() {
    return file("cluster");
  }

  /** Records which cluster runs the Job's workers. */
  public void keepCluster(String note) {
    folder.write(named("cluster"), note);
  }

  /** Returns the file that records which results were printed to an output destination. */
  public Path shown(String place) {
    return file("shown-" + place);
  }

  /**
   * Returns the terminals and files for which {@link #shown} says what standard output has been
   * given.
   */
  public List<String> outputPlaces() {
    return kinds("shown-(terminal|file.*)").stream()
        .map(kind -> kind.substring("shown-".length()))
        .toList();
  }

  /**
   * Forgets what was printed to all but the most recently used files. A script that redirects each
   * run to a new file would otherwise leave a note each time.
   */
  public void forgetOldOutputFiles() {
    kinds("shown-file.*").stream()
        .map(kind -> Map.entry(named(kind), file(kind).toFile().lastModified()))
        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
        .skip(MAX_OUTPUT_FILES)
        .forEach(note -> folder.delete(note.getKey()));
  }

  /** Deletes what the workers themselves have printed. Call it only when none is running. */
  public void deleteWorkerLogs() {
    folder.delete("logs");
  }

  /**
   * Returns whether items that were published earlier may be missing from the queue. The flag stays
   * set until they have been published again.
   */
  public boolean mayMissItems() {
    return Files.exists(file("republish"));
  }

  /** Sets or clears the flag that says that published items may be missing from the queue. */
  public void mayMissItems(boolean possible) {
    if (possible) {
      folder.write(named("republish"), "The queue was new although items had been published.\n");
    } else {
      folder.delete(named("republish"));
    }
  }

  /**
   * Calls {@link #takeOver()}, and then removes the remaining files of earlier Jobs with this name.
   */
  public JobFiles prepare() {
    takeOver();
    names(folder).stream()
        .filter(name -> JOB_FILE_NAME.matcher(name).matches() && !isOwn(name))
        .forEach(folder::delete);
    return this;
  }

  /**
   * Creates the folder if necessary, converts files of older releases, and takes over the files
   * that an earlier Job left for this one.
   */
  public JobFiles takeOver() {
    folder.create();
    upgrade().run();
    left(folder).filter(other -> !other.named("").equals(named(""))).ifPresent(this::takeOver);
    return this;
  }

  private boolean isOwn(String name) {
    return name.endsWith(named("")) || name.equals(named("results") + OutputFolder.SUFFIX);
  }

  private void takeOver(JobFiles other) {
    Optional<String> note = other.read("next");
    if (note.isEmpty()) {
      // Another process of this Job has just completed the takeover.
      return;
    }
    // Write this first, because a process that finds the inherited results needs it to interpret
    // them.
    folder.writeDurably(named("earlier"), note.get());
    // A rewritten log has other offsets and numbers, so its drafts replace all that refers to
    // those.
    String inherited =
        earlier().rewritten() == null
            ? "results|folder|sources|inputs|shown-.*"
            : "folder|sources|shown-table-.*";
    moveFrom(other, inherited);
    moveFrom(other.draft(), ".*");
    // Earlier releases left the next list beside the other files.
    rename(other.file("list"), items());
    AppendChannel.syncFolder(folder.path());
    // Delete this last, so that the next process completes the takeover if this one is killed.
    folder.delete(other.named("next"));
  }

  /** Moves those files of another Job here whose kinds match a regular expression. */
  private void moveFrom(JobFiles other, String kinds) {
    other.kinds(kinds).forEach(kind -> rename(other.file(kind), file(kind)));
    if ("results".matches(kinds)) {
      rename(OutputFolder.beside(other.results()).path(), OutputFolder.beside(results()).path());
    }
  }

  private List<String> kinds(String regex) {
    String end = named("");
    return names(folder).stream()
        .filter(name -> name.endsWith(end))
        .map(name -> name.substring(0, name.length() - end.length()))
        .filter(kind -> kind.matches(regex))
        .toList();
  }

  private static void rename(Path from, Path to) {
    try {
      Files.move(from, to, StandardCopyOption.ATOMIC_MOVE);
    } catch (NoSuchFileException e) {
      // The file never existed, or another process of this Job has already renamed it.
    } catch (IOException e) {
      throw FileErrors.writing(from, e);
    }
  }

  private static List<String> names(StateFolder folder) {
    try (Stream<Path> files = Files.list(folder.path())) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    } catch (NoSuchFileException e) {
      return List.of();
    } catch (IOException e) {
      throw FileErrors.reading(folder.path(), e);
    }
  }

  private Optional<String> read(String what) {
    try {
      return Optional.of(Files.readString(file(what)));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw FileErrors.reading(file(what), e);
    }
  }

  private Path file(String what) {
    return folder.file(named(what));
  }

  private String named(String what) {
    return what + "-" + safeUid();
  }

  /**
   * Returns the uid in a form that is safe in a file name. It comes from the ledger, which other
   * programs can write to.
   */
  private String safeUid() {
    return UNSAFE.matcher(uid).replaceAll("_");
  }
}
