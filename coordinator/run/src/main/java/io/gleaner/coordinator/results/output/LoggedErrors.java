package io.gleaner.coordinator.results.output;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.OwnPath;
import io.gleaner.item.Bytes;
import io.gleaner.itemlog.LogFeed;
import io.gleaner.itemlog.LogFolder;
import io.gleaner.itemlog.LogListener;
import io.gleaner.itemlog.LogReader;
import io.gleaner.itemlog.LogRecord.Ending;
import io.gleaner.itemlog.LogStream;
import io.gleaner.itemlog.LoggedAttempt;
import io.gleaner.ledger.ItemResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.BitSet;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Finds the standard error of each result's attempt in the logs. It reads the logs once, and keeps
 * each attempt's standard error in a scratch file until the result arrives. Not thread-safe.
 */
final class LoggedErrors implements AutoCloseable {
  private final OwnPath scratch;
  private final ResultLog results;
  private final LogFeed feed;
  private final LogReader reader;

  /** Reads the logs of the items that were done before an update. */
  private final LogReader pastReader;

  private boolean pastRead;

  /** The done items whose standard error is not needed any more. */
  private final BitSet done = new BitSet();

  /** The logs have been read for all results with a lower number. */
  private long readBelow;

  /** Creates a finder whose {@code scratch} folder is made when needed, and removed on closing. */
  LoggedErrors(
      OwnPath scratch, ResultLog results, LogFolder logs, LogFolder pastLogs, LogFeed feed) {
    this.scratch = scratch;
    this.results = results;
    this.feed = feed;
    this.reader =
        new LogReader(
            logs, attempt -> listener(results.numbering().toLog(attempt.index()), attempt));
    this.pastReader = new LogReader(pastLogs, attempt -> listener(attempt.index(), attempt));
  }

  /** Notes that a result's standard error is not needed. */
  void skip(ItemResult result) {
    if (result.done()) {
      done.set(Math.toIntExact(result.index()));
    }
  }

  /**
   * Puts a result's standard error into a file. If the logs have none, a file that is there stays
   * for a result of an earlier list, whose logs an older release has deleted. Otherwise it becomes
   * empty.
   */
  void moveTo(ItemResult result, OwnPath target) throws IOException {
    if (result.number() >= readBelow) {
      // An attempt's log is stored before its result is committed.
      readBelow = results.next();
      reader.poll(feed);
    }
    boolean earlier = !results.numbering().isInLedger(result.index());
    if (earlier && !pastRead) {
      pastReader.poll(LogFeed.NONE);
      pastRead = true;
    }
    Path kept = file(result.index(), result.attempt(), result.worker());
    if (Files.exists(kept)) {
      scratch.below(kept).moveTo(target);
    } else if (!earlier || !Files.exists(target.path())) {
      Files.write(target.path(), new byte[0]);
    }
  }

  private Path file(long index, int attempt, String worker) {
    return scratch
        .path()
        .resolve(String.format(Locale.ROOT, "%d-%d-%x", index, attempt, worker.hashCode()));
  }

  private @Nullable LogListener listener(long index, LoggedAttempt attempt) {
    if (done.get((int) index)) {
      return null;
    }
    Path file = file(index, attempt.number(), attempt.worker());
    try {
      // An earlier attempt with the same number was interrupted, or its item was retried.
      scratch.below(file).deleteFile();
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
    return new Spill(file);
  }

  @Override
  public void close() {
    scratch.deleteQuietly();
  }

  private final class Spill implements LogListener {
    private final Path file;

    Spill(Path file) {
      this.file = file;
    }

    @Override
    public void output(LogStream stream, Bytes bytes) {
      if (stream != LogStream.STDERR) {
        return;
      }
      try {
        DiskSpace.insist(
            file,
            () -> {
              Files.createDirectories(scratch.path());
              return Files.write(file, bytes.array(), CREATE, APPEND);
            });
      } catch (IOException e) {
        throw FileErrors.writing(file, e);
      }
    }

    @Override
    public void skipped(LogStream stream, long count) {
      output(stream, Bytes.utf8("\n[%s omitted]\n".formatted(Texts.count(count, "byte"))));
    }

    @Override
    public void ended(Ending ending) {}
  }
}
