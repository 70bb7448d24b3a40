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
import java.io.IOException;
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
import java.util.stream.IntStream;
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

    Bytes name = work.files().output(item);
    Path path = name == null ? null : RawPath.of(name);
    FileStamp output = path == null ? null : FileStamp.of(path);
    List<FileState.Input> inputs = new ArrayList<>();
    for (Bytes inputName : work.files().inputs(item)) {
      FileState.Input input = input(inputName);
      boolean isOutput =
          output != null
              && input.version().equals(OptionalLong.of(output.version()))
              && isOutput(item, inputName);
      inputs.add(new FileState.Input(input.name(), input.version(), input.modifiedAt(), isOutput));
    }
    return new FileState(
        inputs,
        work.wantsOutput(),
        output == null ? OptionalLong.empty() : OptionalLong.of(output.version()),
        () -> path != null && output != null && isNewer(path, item));
  }

  /** Returns whether an input is the same file or folder as its item's output. */
  boolean isOutput(WorkItem item, Bytes input) {
    Bytes output = work.files().output(item);
    try {
      return output != null && Files.isSameFile(RawPath.of(input), RawPath.of(output));
    } catch (IOException e) {
      return false;
    }
  }

  /** Returns whether this survey has walked an input, and will not look at it again. */
  boolean isFolder(Bytes input) {
    return folders.containsKey(input);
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
    List<FileState.Input> inputs = stateOf(item).inputs();
    return IntStream.range(0, inputs.size())
        .filter(at -> wanted.test(inputs.get(at)))
        .mapToObj(work.files().inputs(item)::get)
        .findFirst();
  }

  /** Adds the Job's own files to an index, if any input is a folder in which they could be. */
  void addOwnFilesTo(FingerprintIndex all) {
    if (!folders.isEmpty()) {
      ownFiles.stream()
          .filter(some -> !some.equals(all))
          .forEach(some -> some.forEachKey(path -> all.add(path, 0)));
    }
  }

  /** Returns whether the Job itself writes a path. */
  boolean isOwn(Path path) {
    long fingerprint = StampJournal.fingerprint(path);
    return ownFiles.stream().anyMatch(some -> some.peek(fingerprint) != FingerprintIndex.ABSENT);
  }
}
