package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.FileStamp;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.NamedFiles;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Finds the kept items of a refresh whose undeclared files have changed. They do not run, because
 * two Jobs that edit one file in place would then repeat each other for ever. The versions are
 * recorded like those of declared inputs, so declaring the files runs exactly these items.
 */
final class NamedFileCheck {
  /** The version of a file that has changed before it was recorded, which no file has. */
  private static final long LOST_VERSION = 1;

  /** Allows for rounding, and for the clocks of a worker and a file server. */
  private static final long CLOCK_TOLERANCE_MILLIS = 50;

  private final Work work;
  private final Stamps stamps;
  private final RecordTable records;
  private final FileSurvey survey;
  private final List<Entry> added = new ArrayList<>();

  /** The patterns of the changed items' inputs, and among them those of the files that differ. */
  private final Map<String, Kind> patterns = new TreeMap<>();

  private final Set<String> modifiedPatterns = new HashSet<>();

  /** How many of the kept items have a file of each kind, or an empty cell in its place. */
  private final Map<Kind, Long> counts = new HashMap<>();

  private long checked;
  private long changed;
  private String example = "";

  private record Entry(int index, long name, long version) {}

  private record Seen(NamedFiles.Found file, FileStamp stamp) {
    Kind kind() {
      return new Kind(file.column(), file.inWorkdir(), file.template());
    }
  }

  /** What the files of one pattern have in common. */
  private record Kind(int column, boolean inWorkdir, String template) {}

  NamedFileCheck(Work work, Stamps stamps, RecordTable records, FileSurvey survey) {
    this.work = work;
    this.stamps = stamps;
    this.records = records;
    this.survey = survey;
  }

  /** Returns whether a file was modified after an attempt that ended at this time. */
  static boolean isModifiedAfter(FileStamp file, long endMillis) {
    return TimeUnit.NANOSECONDS.toMillis(file.modifiedAt()) > endMillis + CLOCK_TOLERANCE_MILLIS;
  }

  /** Compares the files of some kept items, and completes their stamps in memory. */
  void check(List<WorkItem> kept, Plan plan) {
    List<List<Seen>> files = ParallelMap.apply(kept, this::look);
    for (int at = 0; at < kept.size(); at++) {
      WorkItem item = kept.get(at);
      int record = plan.recordOf((int) item.index());
      List<Seen> inputs = inputsAmong(files.get(at), record);
      List<Seen> modified = inputs.stream().filter(seen -> hasChanged(record, seen)).toList();
      checked++;
      work.namedFiles()
          .emptyCells(item)
          .forEach(column -> counts.merge(new Kind(column, false, ""), 1L, Long::sum));
      inputs.forEach(seen -> counts.merge(seen.kind(), 1L, Long::sum));
      if (modified.isEmpty()) {
        continue;
      }
      inputs.stream()
          .filter(seen -> modified.contains(seen) || !isWritten(record, seen))
          .forEach(seen -> patterns.put(work.namedFiles().pattern(item, seen.file), seen.kind()));
      modified.forEach(seen -> modifiedPatterns.add(work.namedFiles().pattern(item, seen.file)));
      if (changed++ == 0) {
        example =
            "%s: its file %s has changed"
                .formatted(
                    work.names().describe(item.index(), item.body()),
                    Explanation.shown(modified.get(0).file.name()));
      }
    }
  }

  /**
   * Leaves out the files that an item has written, unless it has no others and so edits in place.
   */
  private List<Seen> inputsAmong(List<Seen> files, int record) {
    if (files.size() < 2) {
      return files;
    }
    List<Seen> read = files.stream().filter(seen -> !isWritten(record, seen)).toList();
    return read.isEmpty() ? files : read;
  }

  private boolean isWritten(int record, Seen seen) {
    return stamps.has(
        records.logIndexOf(record), StampJournal.written(Fingerprint.of(seen.file.name())));
  }

  private List<Seen> look(WorkItem item) {
    List<Seen> seen = new ArrayList<>(1);
    for (NamedFiles.Found file : work.namedFiles().of(item)) {
      FileStamp stamp = FileStamp.of(file.path());
      if (stamp != null) {
        seen.add(new Seen(file, stamp));
      }
    }
    return seen;
  }

  private boolean hasChanged(int record, Seen seen) {
    int index = records.logIndexOf(record);
    long name = Fingerprint.of(seen.file.name());
    long version = seen.stamp.version();
    long recorded = stamps.get(index, name);
    if (recorded == version) {
      return false;
    }
    if (recorded == ItemRecord.UNKNOWN) {
      boolean newer =
          stamps.watchesNamedFiles()
              && isModifiedAfter(seen.stamp, records.endOf(record))
              && !survey.isOwn(seen.file.path());
      put(index, name, newer ? LOST_VERSION : version);
      return newer;
    }
    long written = StampJournal.written(name);
    // Several items may write one file, such as a log. It is then as the last of them has left it.
    if (stamps.has(index, written) && stamps.anyHas(written, version)) {
      put(index, name, version);
      return false;
    }
    return true;
  }

  private void put(int index, long name, long version) {
    stamps.put(index, name, version);
    added.add(new Entry(index, name, version));
  }

  /** Writes the stamps that the check has added. */
  void save(StampJournal journal) {
    try (StampJournal.Appender appender = journal.appender()) {
      added.forEach(entry -> appender.add(entry.index, entry.name, entry.version));
    }
  }

  /**
   * Returns the patterns to declare. No undeclared file is watched once one has been declared, so
   * they include the inputs that all items have. An item would fail for lack of any other.
   */
  private Stream<String> advised() {
    return patterns.keySet().stream()
        .filter(
            it ->
                modifiedPatterns.contains(it)
                    || counts.getOrDefault(patterns.get(it), 0L) == checked);
  }

  /** Returns how many items have a file that has changed. */
  long changed() {
    return changed;
  }

  /** Returns the notice that counts those items and says how to run them, if there are any. */
  Optional<String> notice(FrontEnd frontEnd) {
    if (changed == 0) {
      return Optional.empty();
    }
    boolean one = changed == 1;
    return Optional.of(
        "the %s of %s may be out of date, %s of %s. To run an item again when its file changes, %s."
            .formatted(
                one ? "result" : "results",
                Texts.count(changed, "item"),
                one ? "that" : "such as that",
                example,
                frontEnd.word(Remedy.declareInputs(advised().toList()))));
  }
}
