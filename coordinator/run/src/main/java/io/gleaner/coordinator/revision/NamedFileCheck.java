package io.gleaner.coordinator.revision;

import io.gleaner.command.ItemPath.Use;
import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.revision.NamedFileSurvey.Seen;
import io.gleaner.coordinator.revision.NamedFiles.Origin;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Finds the kept items of a refresh whose undeclared files have changed. They do not run, because
 * two Jobs that edit one file in place would then repeat each other for ever. The versions are
 * recorded like those of declared inputs, so declaring the files runs exactly these items.
 */
final class NamedFileCheck {
  /** The version of a file that has changed before it was recorded, which no file has. */
  private static final long LOST_VERSION = 1;

  /** Allows for rounding, and for the clocks of a worker and a file server. */
  static final long CLOCK_TOLERANCE_MILLIS = 50;

  /**
   * How long before its attempt a file may seem to be written, if a file server's clock is late.
   */
  static final long CLOCK_SKEW_MILLIS = 2_000;

  private final Work work;
  private final Stamps stamps;
  private final RecordTable records;
  private final FileSurvey survey;
  private final NamedFileSurvey named;

  /** The positions of the items with a file that has changed. */
  private final BitSet changed = new BitSet();

  /** For each pattern that declares such a file, the items that it would run. */
  private final Map<String, BitSet> patterns = new TreeMap<>();

  /** How many of the kept items have a file of each pattern. */
  private final Map<String, Long> counts = new HashMap<>();

  private final Set<String> patternsOfCells = new HashSet<>();
  private final boolean accepts;
  private boolean hasOnlyGroups = true;
  private long checked;
  private String example = "";

  /**
   * Creates a check that has found nothing yet.
   *
   * @param accepts whether the user accepts the changes in folders, so that no run names them again
   */
  NamedFileCheck(
      Work work, Stamps stamps, RecordTable records, FileSurvey survey, boolean accepts) {
    this.accepts = accepts;
    this.work = work;
    this.stamps = stamps;
    this.records = records;
    this.survey = survey;
    this.named = new NamedFileSurvey(work, /* whileItemsRun= */ false);
  }

  /** Returns whether a file was modified after a time that a worker has taken. */
  static boolean isModifiedAfter(Seen seen, long millis) {
    return TimeUnit.NANOSECONDS.toMillis(seen.version().newest()) > millis + CLOCK_TOLERANCE_MILLIS;
  }

  /** Compares the files of some kept items, and completes their stamps in memory. */
  void check(List<WorkItem> kept, Plan plan) {
    List<List<Seen>> files =
        ParallelMap.apply(
            kept, item -> named.inputs(item, records.startOf(plan.recordOf((int) item.index()))));
    for (int at = 0; at < kept.size(); at++) {
      WorkItem item = kept.get(at);
      int record = plan.recordOf((int) item.index());
      checked++;
      for (Seen seen : inputsAmong(files.get(at), record)) {
        counts.merge(seen.file().pattern(), 1L, Long::sum);
        if (!hasChanged(record, seen)) {
          continue;
        }
        if (accepts && seen.isGroup()) {
          stamps.add(
              records.logIndexOf(record), seen.subject(), seen.value(isWritten(record, seen)));
        } else {
          add(item, record, seen);
        }
      }
    }
  }

  private void add(WorkItem item, int record, Seen seen) {
    if (changed.isEmpty()) {
      example =
          "%s: its %s %s has changed"
              .formatted(
                  work.names().describe(item.index(), item.body()),
                  seen.isGroup() && seen.file().origin() != Origin.WILDCARD ? "folder" : "file",
                  Explanation.shown(seen.file().name()));
    }
    changed.set((int) item.index());
    hasOnlyGroups &= seen.isGroup();
    String pattern = seen.file().pattern();
    boolean isCell = seen.file().origin() == Origin.CELL && !seen.isGroup();
    // An item would run at every refresh if it wrote into a declared input.
    if (pattern.isEmpty() || (!isCell && isWritten(record, seen))) {
      return;
    }
    patterns.computeIfAbsent(pattern, first -> new BitSet()).set((int) item.index());
    if (isCell) {
      patternsOfCells.add(pattern);
    } else if (seen.isGroup()) {
      stamps.add(records.logIndexOf(record), Fingerprint.of(seen.file().declared()), LOST_VERSION);
    }
  }

  /**
   * Leaves out what an item has made. A file that it has written still counts if it has no other
   * input, and so edits in place.
   */
  private List<Seen> inputsAmong(List<Seen> files, int record) {
    List<Seen> possible = files.stream().filter(seen -> !isProduct(record, seen)).toList();
    List<Seen> read =
        possible.stream().filter(seen -> seen.isGroup() || !isWritten(record, seen)).toList();
    return read.isEmpty() && !work.hasInputsOfItems() ? possible : read;
  }

  private boolean isProduct(int record, Seen seen) {
    return (seen.isGroup() && stamps.anyHas(StampJournal.made(seen.subject()), StampJournal.MADE))
        || ((seen.file().use() == Use.PROBABLE_OUTPUT || seen.isShared())
            && isWritten(record, seen));
  }

  private boolean isWritten(int record, Seen seen) {
    return stamps.has(records.logIndexOf(record), StampJournal.written(seen.subject()));
  }

  private boolean hasChanged(int record, Seen seen) {
    int index = records.logIndexOf(record);
    long version = seen.value(isWritten(record, seen));
    long recorded = stamps.get(index, seen.subject());
    if (recorded == version) {
      return false;
    }
    if (recorded == ItemRecord.UNKNOWN) {
      return judgeByTime(record, seen);
    }
    long written = StampJournal.written(seen.subject());
    // Several items may write one file, such as a log. It is then as the last of them has left it.
    if (!seen.isGroup() && stamps.has(index, written) && stamps.anyHas(written, version)) {
      stamps.add(index, seen.subject(), version);
      return false;
    }
    return true;
  }

  /**
   * Records what the collector has not, and returns whether it has changed since its item ended.
   */
  private boolean judgeByTime(int record, Seen seen) {
    int index = records.logIndexOf(record);
    // Other items may have written into a folder.
    long end = seen.isGroup() ? records.latestEnd() : records.endOf(record);
    boolean newer =
        stamps.watchesNamedFiles()
            && seen.file().use() != Use.PROBABLE_OUTPUT
            && isModifiedAfter(seen, end)
            && !survey.isOwn(RawPath.of(seen.file().name()));
    long start = records.startOf(record);
    boolean written =
        !newer && start > 0 && isModifiedAfter(seen, start - 2 * CLOCK_TOLERANCE_MILLIS);
    stamps.add(index, seen.subject(), newer ? LOST_VERSION : seen.value(written));
    if (written) {
      stamps.add(index, StampJournal.written(seen.subject()), seen.version().value());
      if (seen.isShared()) {
        stamps.add(index, StampJournal.made(seen.subject()), StampJournal.MADE);
      }
    }
    return newer;
  }

  /** Returns the positions of the items that have a file which has changed. */
  BitSet changed() {
    return changed;
  }

  /** Returns the notice that counts those items and says how to run them, if there are any. */
  Optional<String> notice(FrontEnd frontEnd) {
    if (changed.isEmpty()) {
      return Optional.empty();
    }
    // An item would fail for lack of a declared file that only some items have.
    List<String> advised =
        patterns.keySet().stream()
            .filter(it -> patternsOfCells.contains(it) || counts.getOrDefault(it, 0L) >= checked)
            .toList();
    BitSet others = (BitSet) changed.clone();
    advised.forEach(it -> others.andNot(patterns.getOrDefault(it, new BitSet())));
    boolean one = changed.cardinality() == 1;
    return Optional.of(
        "the %s of %s may be out of date, %s of %s."
                .formatted(
                    one ? "result" : "results",
                    Texts.count(changed.cardinality(), "item"),
                    one ? "that" : "such as that",
                    example)
            + (advised.isEmpty()
                ? ""
                : " To run an item again when its file changes, %s."
                    .formatted(frontEnd.word(Remedy.declareInputs(advised))))
            + (others.isEmpty() ? "" : " " + Redo.advise(others, checked, frontEnd))
            + (hasOnlyGroups
                ? " If that is not needed, %s once.".formatted(frontEnd.word(Remedy.KEEP_RESULTS))
                : ""));
  }
}
