package io.gleaner.coordinator.session;

import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.durable.AppendChannel;
import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.coordinator.fill.NextList;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.upgrade.FolderUpgrade;
import io.gleaner.disk.DiskSpace;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.process.RawArguments;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a coordinator keeps of a Job in its state folder. The names hold the Job's uid: what is left
 * of a deleted Job is never taken for a part of the next of that name. None is made before it is
 * needed, and the folder neither.
 *
 * @param deliveredBeforeUpgrade see {@link io.gleaner.ledger.redis.StoredJob}
 */
public record JobFiles(StateFolder folder, String uid, OptionalLong deliveredBeforeUpgrade) {
  private static final Pattern OURS =
      Pattern.compile(
          "(items|shown|republish|results|command|cluster|earlier|ended|known|list|next|folder)-.*");

  /** Says that the next Job of the name takes over what another has left. */
  private static final String NEXT = "next-";

  private static final Pattern UNSAFE = Pattern.compile("[^A-Za-z0-9-]");

  /** The files of a Job whose results are all in its log. */
  public JobFiles(StateFolder folder, String uid) {
    this(folder, uid, OptionalLong.empty());
  }

  /** Where an input that can be read only once is kept. */
  public Path items() {
    return file("items");
  }

  /** Returns true if a folder has a log of results, which runs of release c732534 did not keep. */
  public static boolean keepResults(StateFolder folder) {
    return names(folder).stream().anyMatch(name -> name.startsWith("results-"));
  }

  /** Whether a folder keeps an input, up to its end, of its last Job. */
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

  /** Where the results that were collected are kept. */
  public Path results() {
    return file("results");
  }

  /** Opens them, or a file that has them instead, to add to them. */
  public Results openResults(Path file) {
    return resultsIn(ResultLog.open(file, folder.job().value(), earlier()));
  }

  /** Whether another process has them open to add to them. Not for one that has so itself. */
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

  /** Opens them to read along with whoever adds to them. */
  public Results followResults(Path file) {
    return resultsIn(ResultLog.follow(file, folder.job().value(), earlier()));
  }

  private Results resultsIn(ResultLog log) {
    deliveredBeforeUpgrade.ifPresent(count -> log.continueAfter(upgrade().delivered(count)));
    return new Results(log);
  }

  private FolderUpgrade upgrade() {
    return new FolderUpgrade(folder, safeUid());
  }

  private EarlierResults earlier() {
    return EarlierResults.read(file("earlier"), uid);
  }

  /** Whether this Job has results of earlier lists, which must outlive it. */
  public boolean haveEarlier() {
    return Files.exists(file("earlier"));
  }

  /** How many items of the list were done by Jobs that had this one's name before. */
  public int doneBefore() {
    return earlier().standing().cardinality();
  }

  /** Where {@link NextList.KnownItems} of the results are. */
  public Path known() {
    return file("known");
  }

  /** Notes that a run has come to its end and has shown so many bytes of the results. */
  public void noteShown(long bytes) {
    folder.write(named("ended"), Long.toString(bytes));
  }

  /** What was noted last; 0 if no run has come to its end. */
  public long shownBytes() {
    // Better twice than never: a power cut may have left a file without its content.
    return read("ended").filter(it -> it.matches("[0-9]+")).map(Long::parseLong).orElse(0L);
  }

  /** Where the items of the next Job of this name are to be written down; removes what is there. */
  public Path nextItems() {
    folder.delete(named("list"));
    return file("list");
  }

  /** Where the Job's parameters are kept while {@code --update} replaces it with the next one. */
  public Path parameters() {
    return file("list-parameters");
  }

  /** Durably keeps the Job's parameters in {@link #parameters}. */
  public void keepParameters(String parameters) {
    writeDurably(named("list-parameters"), parameters);
  }

  /** Durably leaves the results and the list to the next Job: this one may be deleted. */
  public void leave(EarlierResults results) {
    writeDurably(named("next"), results.json());
  }

  private void writeDurably(String name, String content) {
    folder.write(name, content);
    Path file = folder.file(name);
    try (FileChannel written = FileChannel.open(file, StandardOpenOption.WRITE)) {
      written.force(true);
      AppendChannel.syncFolder(folder.path());
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** The files of a Job that was deleted after it had left them to the next one. */
  public static Optional<JobFiles> left(StateFolder folder) {
    return names(folder).stream()
        .filter(name -> name.startsWith(NEXT) && !name.endsWith(".new"))
        .map(name -> new JobFiles(folder, name.substring(NEXT.length())))
        .findFirst();
  }

  /** The command for each item, as workers read it. */
  public Path command() {
    return file("command");
  }

  /** Writes it, as bytes: not all words are text in this locale. Null if there are none. */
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
   * Notes the folder that commands run in. Unless it {@code mayChange}, a configuration error if
   * they have run in another: there the same command may mean other files.
   */
  public void runIn(String here, boolean mayChange) {
    String before = read("folder").filter(it -> !it.isEmpty()).orElse(here);
    GleanerException.refuseIf(
        !mayChange && !before.equals(here),
        "Job %s was begun in the folder %s, and here its command may mean other files. Resume it there, or add --new-command to do the rest here."
            .formatted(folder.job(), before));
    folder.write(named("folder"), here);
  }

  /** The note of which cluster the Job's workers were left to; need not be there. */
  public Path cluster() {
    return file("cluster");
  }

  /** Writes that note. */
  public void keepCluster(String note) {
    folder.write(named("cluster"), note);
  }

  /** The note of which results were printed at a place. */
  public Path shown(String place) {
    return file("shown-" + place);
  }

  /** Whether items below the mark may not be in the queue; noted until they are published again. */
  public boolean mayMissItems() {
    return Files.exists(file("republish"));
  }

  /** Notes whether that is so. */
  public void mayMissItems(boolean so) {
    if (so) {
      folder.write(named("republish"), "The queue was new although items had been published.\n");
    } else {
      folder.delete(named("republish"));
    }
  }

  /** Makes the folder if need be, and removes what is left of earlier Jobs of this name. */
  public JobFiles prepare() {
    takeOver();
    names(folder).stream()
        .filter(name -> OURS.matcher(name).matches() && !name.endsWith(named("")))
        .forEach(folder::delete);
    return this;
  }

  /**
   * Makes the folder if need be, converts files of older releases, and takes over what another Job
   * has left to this one.
   */
  public JobFiles takeOver() {
    folder.create();
    upgrade().run();
    left(folder).filter(other -> !other.named("").equals(named(""))).ifPresent(this::takeOver);
    return this;
  }

  private void takeOver(JobFiles other) {
    Optional<String> note = other.read("next");
    if (note.isEmpty()) {
      // Another process of this Job has done all of it just now.
      return;
    }
    // First: whoever finds the results must know what they are.
    writeDurably(named("earlier"), note.get());
    String end = other.named("");
    for (String name : names(folder)) {
      String what = name.endsWith(end) ? name.substring(0, name.length() - end.length()) : "";
      if (what.equals("results") || what.equals("known") || what.startsWith("shown-")) {
        rename(name, named(what));
      }
    }
    rename(other.named("list"), named("items"));
    // Last: killed before, whoever comes next does the rest.
    folder.delete(other.named("next"));
  }

  private void rename(String from, String to) {
    try {
      Files.move(folder.file(from), folder.file(to), StandardCopyOption.ATOMIC_MOVE);
    } catch (NoSuchFileException e) {
      // There is none, or another process of this Job has it already.
    } catch (IOException e) {
      throw FileErrors.writing(folder.file(from), e);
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

  /** The uid came from the ledger, which others may write to. */
  private String safeUid() {
    return UNSAFE.matcher(uid).replaceAll("_");
  }
}
