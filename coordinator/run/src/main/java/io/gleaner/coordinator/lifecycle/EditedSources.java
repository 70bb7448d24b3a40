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
    watch.grown().forEach(source -> add(source.name(), source.digest()));
  }

  private void record(List<SourceWatch.Change> changes) {
    Set<String> named = new HashSet<>();
    for (SourceWatch.Change change : changes) {
      Source source = change.source();
      switch (change.cause()) {
        case WRITTEN -> add(source.name(), Digests.ANY);
        // If the run is killed before it finishes, the next one takes the file as it finds it.
        case GROWN ->
            update(
                source.name(), () -> ResultSources.remove(files, source.name(), source.digest()));
        case EDITED -> {
          if (named.add(source.digest())) {
            owner.sourcesChanged(
                SourceChanges.of(files.folder().job().value(), Role.EDIT, source.name()));
            add(Source.EDIT + source.name(), source.digest());
          }
        }
      }
    }
  }

  private void add(String name, String digest) {
    update(name, () -> ResultSources.add(files, name, digest));
  }

  private void update(String name, Runnable change) {
    try {
      change.run();
    } catch (GleanerException e) {
      owner.notice("%s cannot be recorded: %s".formatted(name, e.getMessage()));
    }
  }
}
