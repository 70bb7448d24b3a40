package io.gleaner.coordinator.store;

import io.gleaner.disk.FileErrors;
import io.gleaner.ledger.ItemResult;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads the output of a collected result, whatever its size. */
public final class ResultOutput {
  private ResultOutput() {}

  /**
   * Opens a result's output. Throws a permanent error if it is kept in a file that has been removed
   * or has changed its size.
   */
  public static InputStream open(ItemResult result) {
    if (!result.large().isThere()) {
      return new ByteArrayInputStream(result.output().array());
    }
    Path file = Path.of(result.large().name());
    try {
      long size = Files.size(file);
      if (size != result.large().size()) {
        throw new IOException(
            "it has %s bytes, but the item wrote %s".formatted(size, result.large().size()));
      }
      return Files.newInputStream(file);
    } catch (IOException e) {
      throw FileErrors.reading(file, e);
    }
  }
}
