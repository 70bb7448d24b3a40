package io.gleaner.worker.scratch;

import io.gleaner.item.OneLine;
import io.gleaner.item.TerminalText;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.LeftFilesReport;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.PythonHandler;
import java.nio.file.Path;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Counts the files that one worker's items leave in places that are thrown away. It reports the
 * first file of each place at once, and the counts at the end. Thread-safe.
 *
 * <p>Links, hidden files and the usual names of temporary files and caches are not reported. In a
 * folder that has more than 20,000 files at the start, the deepest subfolders are not looked at.
 */
public final class LeftFiles {
  private static final int MAX_NAME_LENGTH = 200;

  /** An attempt's start and its duration are both rounded down. */
  private static final long ROUNDING_MILLIS = 2;

  private final HandlerSettings handler;
  private final String host;
  private final ScratchFolders scratch;
  private final Consumer<LeftFilesReport> reports;

  /** The clock of the attempts' start times, with which the run compares those of a report. */
  private final LongSupplier wallClock;

  private final VisibleFiles atStart;
  private final LookBudget folderLooks = new LookBudget();
  private final LookBudget containerLooks = new LookBudget();
  private final Map<Place, Path> examples = new EnumMap<>(Place.class);
  private final Map<Place, Long> counts = new EnumMap<>(Place.class);
  private final Set<Integer> busySlots = new HashSet<>();
  private Candidates candidates = new Candidates(List.of(), Set.of());
  private Predicate<Path> isInput = file -> false;
  private @Nullable KeptFiles kept;
  private @Nullable KeptFiles extra;
  private boolean hasOtherResults;

  /** When the {@link #candidates} were looked for, or 0. */
  private long lookedAt;

  /** No attempt that had ended before this time has left a file in a scratch folder. */
  private long cleanAt;

  /** Records what the scratch folders hold now, which must be before the first item. */
  public LeftFiles(
      HandlerSettings handler,
      String host,
      ScratchFolders scratch,
      LongSupplier wallClock,
      Consumer<LeftFilesReport> reports) {
    this.wallClock = wallClock;
    this.handler = handler;
    this.host = host;
    this.scratch = scratch;
    this.reports = reports;
    this.atStart = new VisibleFiles(scratch.folders(), scratch.lasting());
    this.hasOtherResults = handler.output() != null;
  }

  /** Returns whether the items of such a worker have any place that is thrown away. */
  public static boolean arePossible(HandlerSettings handler, ScratchFolders scratch) {
    return !scratch.folders().isEmpty()
        || handler.usesContainer()
        || !handler.send().inputs().isEmpty();
  }

  /**
   * Names the Job by the id that all its versions share, so that an SSH host can keep its files.
   */
  public synchronized void joined(String lineage) {
    Path parent = scratch.keep();
    if (parent != null) {
      kept = new KeptFiles(parent, lineage, host, KeptFiles.MAX_BYTES, /* extra= */ false);
      extra = new KeptFiles(parent, lineage, host, KeptFiles.MAX_BYTES, /* extra= */ true);
    }
  }

  /** Leaves out the files that are copies of running items' inputs. */
  public synchronized void ignore(Predicate<Path> inputs) {
    isInput = inputs;
  }

  /** Notes that a slot is at work, and may have files that it will remove. */
  public synchronized void began(int slot) {
    busySlots.add(slot);
  }

  /**
   * Looks at the scratch folders after an attempt.
   *
   * @param isAhead whether the slot's program has already gone on to further items
   */
  public synchronized void ended(int slot, AttemptOutcome outcome, boolean isAhead) {
    noteResult(outcome);
    if (isAhead || scratch.folders().isEmpty() || examples.containsKey(Place.SCRATCH_FOLDER)) {
      return;
    }
    busySlots.remove(slot);
    candidates.ended(slot, isInput);
    if (candidates.isEmpty()) {
      cleanAt = lookedAt;
      List<Path> seen = folderLooks.look(this::lookAtFolders);
      candidates = new Candidates(seen.stream().filter(isInput.negate()).toList(), busySlots);
    }
    candidates.left().ifPresent(file -> found(Place.SCRATCH_FOLDER, scratch.nameOf(file)));
  }

  private List<Path> lookAtFolders() {
    lookedAt = wallClock.getAsLong();
    return atStart.changed();
  }

  /** The Python package wraps even None, so its results are no sign that anything was made. */
  private void noteResult(AttemptOutcome outcome) {
    hasOtherResults |=
        outcome.kind() == AttemptOutcome.Kind.DONE
            && outcome.outputSize() > 0
            && !PythonHandler.isPickled(handler.handler());
  }

  /** Looks into a container that waits for its next item. Its files are counted when it ends. */
  public void lookInto(Supplier<List<Map.Entry<Place, Path>>> container) {
    containerLooks.look(container).forEach(file -> found(file.getKey(), file.getValue()));
  }

  /** Counts files that are gone. */
  public synchronized void lost(Place place, List<Path> names) {
    if (!names.isEmpty()) {
      found(place, names.get(0));
      counts.merge(place, (long) names.size(), Long::sum);
    }
  }

  /**
   * Counts what an attempt has changed among the copies of its inputs, which are about to be
   * removed.
   *
   * @param namer gives each file a relative name
   */
  public void losing(VisibleFiles fetched, UnaryOperator<Path> namer, AttemptOutcome outcome) {
    Map<Path, Path> names = new LinkedHashMap<>();
    fetched.changed().stream()
        // A command with an output may edit its copy first, and then make the output from it.
        .filter(file -> handler.output() == null || !fetched.had(file))
        .forEach(file -> names.put(file, namer.apply(file)));
    synchronized (this) {
      noteResult(outcome);
      if (!names.isEmpty()) {
        cleanAt = Math.min(cleanAt, outcome.startedAt());
      }
      lost(Place.SCRATCH_FOLDER, List.copyOf(names.values()));
      keep(names);
    }
  }

  private void keep(Map<Path, Path> names) {
    Optional.ofNullable(hasOtherResults ? extra : kept).ifPresent(it -> it.keep(names));
  }

  private synchronized void found(Place place, Path name) {
    if (examples.putIfAbsent(place, name) == null) {
      reports.accept(report(place, name, LeftFilesReport.NOT_COUNTED, kept));
    }
  }

  /** Counts and reports all files. Call it once, when the handler's programs have ended. */
  public synchronized void finish() {
    if (candidates.isEmpty() && !examples.containsKey(Place.SCRATCH_FOLDER)) {
      cleanAt = lookedAt;
    }
    Map<Path, Path> names = new LinkedHashMap<>();
    atStart.changed().forEach(file -> names.put(file, scratch.nameOf(file)));
    lost(Place.SCRATCH_FOLDER, List.copyOf(names.values()));
    keep(names);
    examples.forEach(this::reportCount);
  }

  /** A report names one folder, so extra files get a report of their own. */
  private void reportCount(Place place, Path example) {
    long extras = place == Place.SCRATCH_FOLDER && extra != null ? extra.count() : 0;
    if (extras > 0) {
      reports.accept(report(place, example, extras, extra));
    }
    reports.accept(report(place, example, counts.getOrDefault(place, 0L) - extras, kept));
  }

  /** A pod may lose only its home, while its items write to a working folder that lasts. */
  private boolean mayHaveOtherProducts() {
    return hasOtherResults
        || PythonHandler.isPickled(handler.handler())
        || (!scratch.folders().isEmpty() && !scratch.folders().contains(scratch.working()));
  }

  private LeftFilesReport report(
      Place place, Path example, long count, @Nullable KeptFiles keeper) {
    KeptFiles onHost = place == Place.SCRATCH_FOLDER ? keeper : null;
    return new LeftFilesReport(
        host,
        place.phrase,
        OneLine.of(TerminalText.clean(example.toString()), MAX_NAME_LENGTH),
        place.fix(handler),
        count,
        onHost == null ? 0 : onHost.count(),
        onHost == null ? "" : onHost.folder().toString(),
        place == Place.SCRATCH_FOLDER && !mayHaveOtherProducts(),
        Math.max(0, cleanAt - ROUNDING_MILLIS),
        wallClock.getAsLong());
  }
}
