package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.failure.GleanerException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads the other files in which this machine can see a Job's results. Not thread-safe. */
public final class OtherLogs implements AutoCloseable {

  private final Results results;
  private final Map<Path, Source> sources = new HashMap<>();

  public OtherLogs(Results results) {
    this.results = results;
  }

  /** Adds the results that the log lacks, and that these places or the user's file have gained. */
  public void addNew(List<ResultPlace> places) {
    ResultLog log = results.log();
    Stream.of(
            places.stream().filter(place -> !place.hasPathOf(log.file())).map(ResultPlace::log),
            results.unopenedFile().stream(),
            Stream.of(log.file()).filter(file -> log.isCopied()))
        .flatMap(files -> files)
        .toList()
        .forEach(file -> open(file).ifPresent(Source::addNew));
  }

  private Optional<Source> open(Path file) {
    ResultLog own = results.log();
    try {
      if (!sources.containsKey(file) && Files.isRegularFile(file) && !results.isWriting(file)) {
        sources.put(
            file, new Source(ResultLog.follow(file, own.job(), own.earlier(), /* own= */ false)));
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
