package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.FileStamp;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;

/**
 * Finds the kept items that have made a file which has gone: one behind {@code >}, or one beside
 * their {@code {output}}.
 */
final class GoneOutputs {
  private static final Path HERE = Path.of("").toAbsolutePath();

  private final Work work;
  private final Stamps stamps;
  private final PlacedFiles placed;
  private final Map<Long, List<Path>> besideOutputs;

  /** Reads which files were put beside outputs. */
  GoneOutputs(Work work, Stamps stamps, Path placements) {
    this.work = work;
    this.stamps = stamps;
    this.placed = new PlacedFiles(placements, () -> Optional.of(HERE.toString()));
    this.besideOutputs = work.wantsOutput() ? placed.filesBesideOutputs() : Map.of();
  }

  /** Returns the files that each item lacks. */
  List<List<FileChange>> changesOf(List<KeptItem> items) {
    if (!work.redirectsOutput() && besideOutputs.isEmpty()) {
      return Collections.nCopies(items.size(), List.of());
    }
    items.forEach(this::addUnrecorded);
    return ParallelMap.apply(
        items.stream().map(this::filesOf).toList(),
        names -> names.stream().filter(GoneOutputs::isGone).map(GoneOutputs::lossOf).toList());
  }

  private static FileChange lossOf(Bytes name) {
    return new FileChange(
        Decision.State.OUTPUT_MISSING,
        "its output %s is missing".formatted(Explanation.shown(name)),
        subjectOf(name));
  }

  /** Records the outputs that no run has seen when it collected their result. */
  private void addUnrecorded(KeptItem kept) {
    for (Bytes name : work.namedFiles().outputs(kept.item())) {
      if (!stamps.has(kept.index(), subjectOf(name)) && isMadeSince(name, kept.startedAt())) {
        stamps.add(kept.index(), subjectOf(name), StampJournal.MADE);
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

  private List<Bytes> filesOf(KeptItem kept) {
    List<Bytes> names = new ArrayList<>(work.namedFiles().outputs(kept.item()));
    names.removeIf(name -> stamps.get(kept.index(), subjectOf(name)) != StampJournal.MADE);
    Bytes output = besideOutputs.isEmpty() ? null : work.files().output(kept.item());
    if (output != null) {
      besideOutputs.getOrDefault(placed.key(RawPath.of(output)), List.of()).stream()
          .map(GoneOutputs::nameOf)
          .filter(name -> !NamedFiles.isLog(name))
          .filter(name -> stamps.get(kept.index(), subjectOf(name)) != StampJournal.NOT_NEEDED)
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
}
