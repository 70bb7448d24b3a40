package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.EarlierResults;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.GleanerException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** Reads the other files in which this machine can see a Job's results. Not thread-safe. */
public final class OtherLogs implements AutoCloseable {
  private final JobSession session;
  private final Results results;
  private final Map<Path, Source> sources = new HashMap<>();

  public OtherLogs(JobSession session, Results results) {
    this.session = session;
    this.results = results;
  }

  /** Adds the results that the log lacks, and that these places or the user's file have gained. */
  public void addNew(List<ResultPlace> places) {
    ResultLog log = results.log();
    Map<Path, Supplier<ResultLog>> others = new LinkedHashMap<>();
    for (ResultPlace place : places) {
      if (!place.hasPathOf(log.file())) {
        others.put(place.log(), () -> follow(place));
      }
    }
    results.unopenedFile().ifPresent(file -> others.put(file, () -> followLike(log, file)));
    if (log.isCopied()) {
      others.put(log.file(), () -> followLike(log, log.file()));
    }
    others.forEach(
        (file, opener) -> {
          if (!results.isWriting(file)) {
            open(file, opener).ifPresent(Source::addNew);
          }
        });
  }

  private ResultLog follow(ResultPlace place) {
    return place
        .stateFiles(session)
        .map(files -> files.followLog(place.log()))
        .orElseGet(() -> follow(place.log(), EarlierResults.none(session.uid())));
  }

  private ResultLog followLike(ResultLog log, Path file) {
    return follow(file, log.earlier());
  }

  private ResultLog follow(Path file, EarlierResults earlier) {
    return ResultLog.follow(file, session.job().value(), earlier, /* own= */ false);
  }

  private Optional<Source> open(Path file, Supplier<ResultLog> opener) {
    try {
      if (!sources.containsKey(file) && Files.isRegularFile(file)) {
        sources.put(file, new Source(opener.get()));
      }
    } catch (GleanerException e) {
      // The file cannot be read or holds something else, so the place is not visible here.
    }
    return Optional.ofNullable(sources.get(file));
  }

  /** Closes the files. Call it before locking any of them, because closing releases that lock. */
  @Override
  public void close() {
    sources.values().forEach(source -> source.log.close());
    sources.clear();
  }

  private final class Source {
    private final ResultLog log;
    private long offset;

    Source(ResultLog log) {
      this.log = log;
    }

    void addNew() {
      log.revalidate();
      log.refresh();
      offset = results.addFrom(log, offset);
    }
  }
}
