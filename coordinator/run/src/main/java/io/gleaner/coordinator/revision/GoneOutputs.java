package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.plan.Plan;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.coordinator.terminal.Texts;
import io.gleaner.disk.FileStamp;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds the kept items of a refresh that have made a file which has gone: one behind {@code >}, or
 * one beside their {@code {output}}. They do not run, because the user may have removed it for
 * good.
 */
final class GoneOutputs {
  private static final Path HERE = Path.of("").toAbsolutePath();

  private final Work work;
  private final Stamps stamps;
  private final RecordTable records;
  private final PlacedFiles placed;
  private Map<Long, List<Path>> besideOutputs = Map.of();
  private final boolean accepts;
  private final BitSet items = new BitSet();
  private long checked;
  private String example = "";

  /**
   * Creates a check that has found nothing yet.
   *
   * @param accepts whether the user accepts that files have gone, so that no run names them again
   */
  GoneOutputs(Work work, Stamps stamps, RecordTable records, Path placements, boolean accepts) {
    this.work = work;
    this.stamps = stamps;
    this.records = records;
    this.placed = new PlacedFiles(placements, () -> Optional.of(HERE.toString()));
    this.accepts = accepts;
  }

  /** Reads which files were put beside outputs. Returns whether there is anything to look for. */
  boolean prepare() {
    besideOutputs = work.wantsOutput() ? placed.filesBesideOutputs() : Map.of();
    return work.namedFiles().hasOutputs() || !besideOutputs.isEmpty();
  }

  /** Looks for the files of some kept items. */
  void check(List<WorkItem> kept, Plan plan) {
    kept.forEach(item -> addUnrecorded(item, plan.recordOf((int) item.index())));
    List<List<Bytes>> expected =
        kept.stream().map(item -> filesOf(item, indexOf(item, plan))).toList();
    List<List<Bytes>> gone =
        ParallelMap.apply(expected, names -> names.stream().filter(GoneOutputs::isGone).toList());
    checked += kept.size();
    for (int at = 0; at < kept.size(); at++) {
      WorkItem item = kept.get(at);
      for (Bytes name : gone.get(at)) {
        if (accepts) {
          stamps.add(indexOf(item, plan), subjectOf(name), StampJournal.NOT_NEEDED);
        } else {
          example =
              items.isEmpty()
                  ? "%s of %s"
                      .formatted(
                          Explanation.shown(name), work.names().describe(item.index(), item.body()))
                  : example;
          items.set((int) item.index());
        }
      }
    }
  }

  /** Records the outputs that an earlier release has not. */
  private void addUnrecorded(WorkItem item, int record) {
    int index = records.logIndexOf(record);
    for (Bytes name : work.namedFiles().outputs(item)) {
      if (!stamps.has(index, subjectOf(name)) && isMadeSince(name, records.startOf(record))) {
        stamps.add(index, subjectOf(name), StampJournal.MADE);
      }
    }
  }

  /** Returns whether a regular file was written in or after an attempt that began at this time. */
  static boolean isMadeSince(Bytes name, long startMillis) {
    Path path = RawPath.of(name);
    FileStamp stamp = Files.isRegularFile(path) ? FileStamp.of(path) : null;
    return stamp != null
        && TimeUnit.NANOSECONDS.toMillis(stamp.modifiedAt())
            > startMillis - NamedFileCheck.CLOCK_SKEW_MILLIS;
  }

  private int indexOf(WorkItem item, Plan plan) {
    return records.logIndexOf(plan.recordOf((int) item.index()));
  }

  private List<Bytes> filesOf(WorkItem item, int index) {
    List<Bytes> names = new ArrayList<>(work.namedFiles().outputs(item));
    names.removeIf(name -> stamps.get(index, subjectOf(name)) != StampJournal.MADE);
    Bytes output = besideOutputs.isEmpty() ? null : work.files().output(item);
    if (output != null) {
      besideOutputs.getOrDefault(placed.key(RawPath.of(output)), List.of()).stream()
          .map(GoneOutputs::nameOf)
          .filter(name -> stamps.get(index, subjectOf(name)) != StampJournal.NOT_NEEDED)
          .forEach(names::add);
    }
    return names;
  }

  private static Bytes nameOf(Path path) {
    String name = RawPath.name(path).latin1();
    String here = RawPath.name(HERE).latin1() + "/";
    return Bytes.latin1(name.startsWith(here) ? name.substring(here.length()) : name);
  }

  static long subjectOf(Bytes output) {
    return StampJournal.made(Fingerprint.of(output));
  }

  private static boolean isGone(Bytes name) {
    return Files.notExists(RawPath.of(name), LinkOption.NOFOLLOW_LINKS);
  }

  /** Returns the positions of the items that lack a file. */
  BitSet items() {
    return items;
  }

  /** Returns the notice that counts those items and says how to run them, if there are any. */
  Optional<String> notice(FrontEnd frontEnd) {
    if (items.isEmpty()) {
      return Optional.empty();
    }
    String finding =
        items.cardinality() == 1
            ? "the file %s has gone.".formatted(example)
            : "files of %s have gone, such as %s."
                .formatted(Texts.count(items.cardinality(), "item"), example);
    return Optional.of(
        "%s %s If that is not needed, %s once."
            .formatted(
                finding,
                Redo.advise(items, checked, frontEnd),
                frontEnd.word(Remedy.KEEP_RESULTS)));
  }
}
