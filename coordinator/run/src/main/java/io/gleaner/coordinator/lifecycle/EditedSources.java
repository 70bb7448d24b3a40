package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.ResultSources;
import io.gleaner.coordinator.job.sources.Role;
import io.gleaner.coordinator.job.sources.Source;
import io.gleaner.coordinator.job.sources.SourceChanges;
import io.gleaner.coordinator.job.sources.SourceWatch;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Digests;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;

/** Records the files among a run's sources that change while its items run. Not thread-safe. */
final class EditedSources {
  private final SourceWatch watch;
  private final JobFiles files;
  private final RunOwner owner;

  /** The edits of this run, each with the last time at which the file was still as before. */
  private final Map<Source, Long> edits = new HashMap<>();

  EditedSources(SourceWatch watch, JobFiles files, RunOwner owner) {
    this.watch = watch;
    this.files = files;
    this.owner = owner;
  }

  /** Looks at the files, unless that has just been done. */
  void poll() {
    record(watch.poll());
  }

  /**
   * Looks a last time, when no item runs any more.
   *
   * @param latestStart when the last attempt of a Job that has ended began. An edit after that time
   *     has reached no item, and is only a change for the next run to find.
   */
  void finish(OptionalLong latestStart) {
    record(watch.changed());
    watch.grown().forEach(source -> add(source.name(), source.digest()));
    edits.forEach((source, unchangedAt) -> {
      if (latestStart.orElse(Long.MAX_VALUE) < unchangedAt) {
        String name = Source.EDIT + source.name();
        update(name, () -> ResultSources.remove(files, name, source.digest()));
      }
    });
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
            edits.put(source, change.notBefore());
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
