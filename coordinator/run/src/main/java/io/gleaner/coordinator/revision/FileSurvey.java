package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.FileState;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.FileStamp;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.settings.OutputSettings;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Looks at the files of items. It remembers each input folder that it has walked, without the Job's
 * own files. Thread-safe.
 */
final class FileSurvey {
  private final Work work;
  private final List<FingerprintIndex> ownFiles;
  private final Map<Bytes, FileStamp> folders = new ConcurrentHashMap<>();

  /**
   * Creates a survey that ignores the run's destinations, and the paths with these fingerprints.
   */
  FileSurvey(Work work, List<FingerprintIndex> outputs) {
    this.work = work;
    FingerprintIndex destinations = new FingerprintIndex();
    work.destinations().forEach(path -> destinations.add(StampJournal.fingerprint(path), 0));
    this.ownFiles = Stream.concat(outputs.stream(), Stream.of(destinations)).toList();
  }

  FileState stateOf(WorkItem item) {
    List<FileState.Input> inputs = new ArrayList<>();
    for (Bytes name : work.files().inputs(item)) {
      inputs.add(input(name));
    }
    Bytes name = work.files().output(item);
    Path path = name == null ? null : RawPath.of(name);
    FileStamp output = path == null ? null : FileStamp.of(path);
    return new FileState(
        inputs,
        work.wantsOutput(),
        output == null ? OptionalLong.empty() : OptionalLong.of(output.version()),
        () -> path != null && output != null && isNewer(path, item));
  }

  private boolean isNewer(Path output, WorkItem item) {
    List<Bytes> visible =
        work.files().whenNewer(item).stream()
            .filter(name -> Files.exists(RawPath.of(name)))
            .toList();
    return visible.isEmpty() || OutputSettings.isUpToDate(output, visible);
  }

  FileState.Input input(Bytes name) {
    FileStamp stamp = folders.isEmpty() ? null : folders.get(name);
    if (stamp == null) {
      stamp = FileStamp.of(RawPath.of(name), this::isOwn);
    }
    if (stamp == null) {
      return new FileState.Input(Fingerprint.of(name), OptionalLong.empty(), 0);
    }
    if (stamp.isFolder()) {
      folders.put(name, stamp);
    }
    return new FileState.Input(
        Fingerprint.of(name),
        OptionalLong.of(stamp.version()),
        TimeUnit.NANOSECONDS.toMillis(stamp.modifiedAt()));
  }

  /** Returns the name of the first of an item's inputs that meets a condition. */
  Optional<Bytes> findInput(WorkItem item, Predicate<FileState.Input> wanted) {
    return work.files().inputs(item).stream().filter(name -> wanted.test(input(name))).findFirst();
  }

  /** Adds the Job's own files to an index, if any input is a folder in which they could be. */
  void addOwnFilesTo(FingerprintIndex all) {
    if (!folders.isEmpty()) {
      ownFiles.stream()
          .filter(some -> !some.equals(all))
          .forEach(some -> some.forEachKey(path -> all.add(path, 0)));
    }
  }

  private boolean isOwn(Path path) {
    long fingerprint = StampJournal.fingerprint(path);
    return ownFiles.stream().anyMatch(some -> some.peek(fingerprint) != FingerprintIndex.ABSENT);
  }
}
