package io.gleaner.coordinator.store;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.RawPath;
import io.gleaner.ledger.ItemResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds the {@code --output} files that a log names and this machine does not have. */
public final class AbsentOutputFiles {
  private static final int FIRST_BYTES = 1 << 16;

  private final ResultLog log;
  private boolean namesFiles;
  private long count;
  private @Nullable Path example;

  private AbsentOutputFiles(ResultLog log) {
    this.log = log;
  }

  /** Returns a notice about them, if there are any. */
  public static Optional<String> describe(ResultLog log) {
    AbsentOutputFiles files = new AbsentOutputFiles(log);
    // Skip the rest of the log if its first results all succeeded without an output file.
    long offset = log.readSome(0, FIRST_BYTES, files::check);
    if (files.namesFiles) {
      log.read(offset, files::check);
    }
    return Optional.ofNullable(files.example)
        .map(path ->
            "this machine lacks %s of job %s, such as %s. Output files stay where they were first collected, so copy them from there."
                .formatted(Texts.count(files.count, "output file"), log.job(), path));
  }

  private void check(ResultLog.Entry entry) {
    ItemResult result = entry.outcome();
    namesFiles |= result.file().isThere() || !result.done();
    if (result.file().isThere() && log.isNewest(entry)) {
      Path path = RawPath.of(result.file().path());
      if (Files.notExists(path, LinkOption.NOFOLLOW_LINKS) && count++ == 0) {
        example = path;
      }
    }
  }
}
