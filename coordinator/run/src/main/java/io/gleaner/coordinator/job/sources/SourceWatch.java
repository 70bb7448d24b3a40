package io.gleaner.coordinator.job.sources;

import io.gleaner.item.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Notices which files among a run's sources change while its items run. Not thread-safe. */
public final class SourceWatch {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<Source> watched;

  /**
   * The sources that changed before this run. A data file that changes again is taken for a log.
   */
  private final Set<String> changedBefore;

  private long nextAt = System.nanoTime();

  /** Watches the user's code, and the data files, some of which the items may be writing. */
  public SourceWatch(WorkSources sources, List<SourceChange> sinceLastRun) {
    changedBefore = sinceLastRun.stream().map(SourceChange::name).collect(Collectors.toSet());
    watched = new ArrayList<>(sources.all());
    watched.removeIf(
        it -> it.file() == null || !(it.role().isCode() || it.role() == Role.DATA_FILE));
  }

  /** Does what {@link #changed} does, but at most once a second. */
  public List<Source> poll() {
    if (System.nanoTime() - nextAt < 0) {
      return List.of();
    }
    nextAt = System.nanoTime() + INTERVAL_NANOS;
    return changed();
  }

  /**
   * Returns the code that was edited, and the data files that the items seem to write, as they were
   * before. Each is returned only once. Any other change of data is left for the next run to find.
   */
  public List<Source> changed() {
    List<Source> changed = new ArrayList<>();
    for (Source before : List.copyOf(watched)) {
      Source.Watched file = Objects.requireNonNull(before.file());
      BasicFileAttributes now;
      try {
        now = Files.readAttributes(file.path(), BasicFileAttributes.class);
      } catch (IOException e) { // It may be in the middle of being replaced.
        continue;
      }
      BasicFileAttributes old = file.facts();
      if (!now.isRegularFile()
          || (old != null
              && now.size() == old.size()
              && now.lastModifiedTime().equals(old.lastModifiedTime()))) {
        continue;
      }
      watched.remove(before);
      if (before.role().isCode()) {
        Source.ofFile(before.role(), before.name(), file.path())
            .filter(it -> it.file() != null && Digests.agree(it.digest(), before.digest()))
            .ifPresentOrElse(watched::add, () -> changed.add(before));
      } else if (old == null
          || changedBefore.contains(before.name())
          || isLog(file.path(), old, now)) {
        changed.add(before);
      }
    }
    return changed;
  }

  private static boolean isLog(Path file, BasicFileAttributes old, BasicFileAttributes now) {
    return file.toString().matches(".*\\.(log|db|sqlite3?)")
        || (Objects.equals(now.fileKey(), old.fileKey()) && now.size() > old.size());
  }
}
