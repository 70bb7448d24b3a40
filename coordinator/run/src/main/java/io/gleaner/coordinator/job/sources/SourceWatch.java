package io.gleaner.coordinator.job.sources;

import io.gleaner.disk.FileStamp;
import io.gleaner.item.Digests;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/** Notices which files among a run's sources change while its items run. Not thread-safe. */
public final class SourceWatch {
  private static final long INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final List<Source> watched;
  private long nextAt = System.nanoTime();

  /** Watches the user's code, and the data files, some of which the items may be writing. */
  public SourceWatch(WorkSources sources) {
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

  /** Returns the sources that have changed, as they were before. Each is returned only once. */
  public List<Source> changed() {
    List<Source> changed = new ArrayList<>();
    for (int at = watched.size() - 1; at >= 0; at--) {
      Source before = watched.get(at);
      Source.Watched file = Objects.requireNonNull(before.file());
      FileStamp stamp = FileStamp.of(file.path());
      if (stamp == null || stamp.isFolder() || stamp.version() == file.version()) {
        continue;
      }
      Source now =
          Source.ofFile(before.role(), before.name(), file.path())
              .filter(it -> it.file() != null)
              .orElse(before);
      // A data file that the items write may get the same content this time, and another next time.
      if (before.role().isCode() && Digests.agree(now.digest(), before.digest())) {
        watched.set(at, now);
      } else {
        changed.add(0, watched.remove(at));
      }
    }
    return changed;
  }
}
