package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.queue.SourceQueue;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/** The files beside a message log that hold the bodies which are too large for an item. */
record OversizedMessages(Path log) {
  private String prefix() {
    return log.getFileName() + ".oversized-";
  }

  /**
   * Durably saves a body, and returns its line. The name depends on the content, so an existing
   * file can only be what a killed filler has written of the same body.
   */
  LogLine.Oversized save(LogLine.Item line, SourceQueue.Message message, long number) {
    long fingerprint = line.fingerprint();
    String name = prefix() + number + "-" + HexFormat.of().toHexDigits(fingerprint);
    Path path = log.resolveSibling(name);
    MessageLog.createPrivate(path);
    try (AppendChannel file = new AppendChannel(path)) {
      file.truncate(0);
      message.copyBodyTo(file::append);
      file.sync();
    }
    return new LogLine.Oversized(name, line.id(), line.details(), fingerprint);
  }

  /** Returns the sentences that report the saved bodies, unless the user has removed them all. */
  Optional<String> report() {
    Path folder = Objects.requireNonNull(log.toAbsolutePath().getParent());
    try (Stream<Path> files = Files.list(folder)) {
      List<String> names =
          files
              .map(file -> String.valueOf(file.getFileName()))
              .filter(name -> name.startsWith(prefix()))
              .sorted()
              .toList();
      if (names.isEmpty()) {
        return Optional.empty();
      }
      return Optional.of(
          "%s exceeded the maximum size of an item, and did not run. Deal with what is saved in %s, and then remove it."
              .formatted(
                  Texts.count(names.size(), "message"),
                  log.resolveSibling(names.size() == 1 ? names.get(0) : prefix() + "*")));
    } catch (IOException e) {
      throw FileErrors.reading(folder, e);
    }
  }
}
