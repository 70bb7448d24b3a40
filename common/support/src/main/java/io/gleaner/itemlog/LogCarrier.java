package io.gleaner.itemlog;

import io.gleaner.disk.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongFunction;
import java.util.function.LongUnaryOperator;

/**
 * Copies the logs of items to the next version of their Job, in which they may have other indexes.
 *
 * @param destination returns the folder for the item with a new index
 */
public record LogCarrier(LongFunction<LogFolder> destination) {
  /** Journals are read in the order of their names, and this one comes first. */
  private static final String JOURNAL = "0-kept";

  /**
   * Copies the logs in a folder to which nobody writes any more.
   *
   * @param newIndex returns an item's new index, or a negative number to leave its logs out
   */
  public void carry(LogFolder from, LongUnaryOperator newIndex) throws IOException {
    for (Path journal : from.journals()) {
      LogFile.read(
          journal,
          0,
          batch -> {
            try {
              carry(from, LogCodec.decode(batch.content().array()), newIndex);
            } catch (IOException e) {
              throw FileErrors.writing("the copy of " + journal, e);
            }
          });
    }
  }

  private void carry(LogFolder from, List<LogRecord> records, LongUnaryOperator newIndex)
      throws IOException {
    boolean hasTails = Files.isDirectory(from.tails());
    Map<LogFolder, List<LogRecord>> moved = new HashMap<>();
    for (LogRecord record : records) {
      long index = newIndex.applyAsLong(record.attempt().index());
      if (index >= 0) {
        moved
            .computeIfAbsent(destination.apply(index), folder -> new ArrayList<>())
            .add(at(index, record));
        if (hasTails) {
          carryTails(from, record, index);
        }
      }
    }
    for (Map.Entry<LogFolder, List<LogRecord>> some : moved.entrySet()) {
      some.getKey().create();
      LogFile.append(some.getKey().journal(JOURNAL), 0, some.getValue());
    }
  }

  /** Tails are found by the name of their folder, so their content need not change. */
  private void carryTails(LogFolder from, LogRecord record, long index) throws IOException {
    for (LogStream stream : LogStream.values()) {
      Path source = from.tail(record.attempt(), stream);
      Path target = destination.apply(index).tail(at(index, record).attempt(), stream);
      if (Files.isDirectory(source) && !Files.exists(target)) {
        Files.createDirectories(target);
        for (Path segment : LogFolder.list(source)) {
          Files.copy(segment, target.resolve(segment.getFileName()));
        }
      }
    }
  }

  private static LogRecord at(long index, LogRecord record) {
    LoggedAttempt old = record.attempt();
    return new LogRecord(
        new LoggedAttempt(
            index, old.token(), old.number(), old.worker(), old.startedAt(), old.item()),
        record.pieces(),
        record.ending(),
        record.note());
  }
}
