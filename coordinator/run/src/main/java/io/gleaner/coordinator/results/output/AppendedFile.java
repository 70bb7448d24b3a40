package io.gleaner.coordinator.results.output;

import io.gleaner.coordinator.results.place.LastingOutput;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.platform.OperatingSystem;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;

/** A file behind {@code >>}. Its mark is its length and the checksum of its last bytes. */
public record AppendedFile(Path file) implements LastingOutput {
  /** Returns the file that standard output is redirected to, if there is one. */
  public static Optional<LastingOutput> ofStandardOutput() {
    return OperatingSystem.CURRENT
        .pathToReopen(1)
        .filter(Files::isRegularFile)
        .map(AppendedFile::new);
  }

  @Override
  public String mark() {
    return markAt(Long.MAX_VALUE);
  }

  @Override
  public boolean continues(String mark) {
    return mark.matches("[0-9]{1,18}:.*")
        && markAt(Long.parseLong(mark.substring(0, mark.indexOf(':')))).equals(mark);
  }

  private String markAt(long wanted) {
    try (FileChannel content = FileChannel.open(file, StandardOpenOption.READ)) {
      long length = Math.min(wanted, content.size());
      return length + ":" + OutputPlace.tail(content, length);
    } catch (IOException e) {
      // A file that cannot be read cannot be recognized later.
      return ResultPlace.NOWHERE;
    }
  }
}
