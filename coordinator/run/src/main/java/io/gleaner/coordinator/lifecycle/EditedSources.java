package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.ResultSources;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.Source;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.job.sources.SourceWatch;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Digests;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Records the files among a run's sources that change while its items run. Not thread-safe. */
final class EditedSources {
  private final SourceWatch watch;
  private final JobFiles files;
  private final RunOwner owner;

  EditedSources(SourceWatch watch, JobFiles files, RunOwner owner) {
    this.watch = watch;
    this.files = files;
    this.owner = owner;
  }

  /** Looks at the files, unless that has just been done. */
  void poll() {
    record(watch.poll());
  }

  /** Looks a last time, when no item runs any more. */
  void finish() {
    record(watch.changed());
  }

  private void record(List<Source> changed) {
    Set<String> named = new HashSet<>();
    for (Source source : changed) {
      if (!source.role().isCode()) {
        // It is probably a log that the items write.
        add(source.name(), Digests.ANY);
      } else if (named.add(source.digest())) {
        owner.sourcesChanged(
            SourceChanges.of(files.folder().job().value(), Role.EDIT, source.name()));
        add(Source.EDIT + source.name(), source.digest());
      }
    }
  }

  private void add(String name, String digest) {
    try {
      ResultSources.add(files, name, digest);
    } catch (GleanerException e) {
      owner.notice("%s cannot be recorded: %s".formatted(name, e.getMessage()));
    }
  }
}
