package io.gleaner.coordinator.job.sources;

import io.gleaner.item.Digests;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;

/** Notices which files among a run's sources change while its items run. Not thread-safe. */
public final class SourceWatch {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  /** What a change during a run means. */
  public enum Cause {
    /** Someone has edited code. */
    EDITED,
    /** The items write the file, so it is no source. */
    WRITTEN,
    /** Something has appended to a data file. It may be a log, but later changes still count. */
    GROWN
  }

  /**
   * A change of a source, which is given as it was before.
   *
   * @param notBefore the earliest time at which it may have happened, in milliseconds since the
   *     epoch
   */
  public record Change(Source source, Cause cause, long notBefore) {}

  private final List<Source> watched;
  private final List<Source> grown = new ArrayList<>();

  /** The sources that changed before this run. The items seem to write one that changes again. */
  private final Set<String> changedBefore;

  private long nextAt = System.nanoTime();
  private long lookedAt;

  /** Watches the user's code, and the data files, some of which the items may be writing. */
  public SourceWatch(WorkSources sources, List<SourceChange> sinceLastRun) {
    changedBefore = sinceLastRun.stream().map(SourceChange::name).collect(Collectors.toSet());
    watched = new ArrayList<>(sources.all());
    watched.removeIf(it -> it.file() == null || !(isProgram(it) || it.role() == Role.DATA_FILE));
  }

  private static boolean isProgram(Source source) {
    return source.role().isCode() || source.role() == Role.SOURCE_FILE;
  }

  /** Does what {@link #changed} does, but at most once a second. */
  public List<Change> poll() {
    if (System.nanoTime() - nextAt < 0) {
      return List.of();
    }
    nextAt = System.nanoTime() + INTERVAL_NANOS;
    return changed();
  }

  /**
   * Returns each source that has changed only once. A data file that someone else seems to have
   * replaced is left for the next run to find.
   */
  public List<Change> changed() {
    List<Change> changes = new ArrayList<>();
    long since = lookedAt;
    lookedAt = System.currentTimeMillis();
    for (Source before : List.copyOf(watched)) {
      Source.Watched file = Objects.requireNonNull(before.file());
      BasicFileAttributes now;
      try {
        now = Files.readAttributes(file.path(), BasicFileAttributes.class);
      } catch (IOException e) { // It may be in the middle of being replaced.
        continue;
      }
      BasicFileAttributes old = file.facts();
      if (now.isRegularFile()
          && (old == null
              || now.size() != old.size()
              || !now.lastModifiedTime().equals(old.lastModifiedTime()))) {
        watched.remove(before);
        causeOf(before, file, now)
            .ifPresent(cause -> changes.add(new Change(before, cause, since)));
      }
    }
    return changes;
  }

  private Optional<Cause> causeOf(Source before, Source.Watched file, BasicFileAttributes now) {
    if (isProgram(before) && !file.mayBeWritten()) {
      Optional<Source> same =
          before.again().filter(it -> Digests.agree(it.digest(), before.digest()));
      same.ifPresent(watched::add);
      return same.isPresent() ? Optional.empty() : Optional.of(Cause.EDITED);
    }
    BasicFileAttributes old = file.facts();
    if (old == null || file.mayBeWritten()) {
      return Optional.of(Cause.WRITTEN);
    }
    if (Objects.equals(now.fileKey(), old.fileKey()) && now.size() > old.size()) {
      grown.add(before);
      return Optional.of(Cause.GROWN);
    }
    return changedBefore.contains(before.name()) ? Optional.of(Cause.WRITTEN) : Optional.empty();
  }

  /** Returns the data files that have grown, as they are now. */
  public List<Source> grown() {
    return grown.stream().flatMap(source -> source.again().stream()).toList();
  }
}
