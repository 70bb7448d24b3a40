package io.gleaner.coordinator.messages;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.InputRule;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Arrays;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The file with a Job's messages, which is their only copy once they are acknowledged. It is locked
 * while it is open, and only ever appended to, except that a torn last line is cut off. One thread
 * at a time may write, while any may read the synced lines.
 */
final class MessageLog implements AutoCloseable {
  final LogState state = new LogState();

  private final AppendChannel file;

  /** The length of the lines that were found on opening, each with its newline. */
  private long intactLength;

  private volatile long syncedLength;
  private volatile long syncedItems;

  private MessageLog(AppendChannel file) {
    this.file = file;
  }

  /** Creates an empty file that only its owner can read, unless the file exists. */
  static void createPrivate(Path path) {
    try {
      DiskSpace.insist(
          path,
          () ->
              Files.createFile(
                  path,
                  PosixFilePermissions.asFileAttribute(
                      PosixFilePermissions.fromString("rw-------"))));
    } catch (FileAlreadyExistsException e) {
      // The caller finds out what it holds.
    } catch (IOException e) {
      throw FileErrors.opening(path, e);
    }
  }

  /**
   * Locks and reads a log without changing it. Throws a transient error if another process has it
   * open, and a configuration error if it is damaged.
   */
  static MessageLog open(Path path) {
    MessageLog log = new MessageLog(new AppendChannel(path));
    try {
      log.read();
      return log;
    } catch (RuntimeException e) {
      try (log) {
        throw e;
      }
    }
  }

  private void read() {
    LineReader lines = file.lines(0);
    boolean whole = true;
    for (long number = 1; whole; number++) {
      whole = lines.next();
      LogLine line = LogFormat.decode(lines.line());
      if (line != null && state.accepts(line)) {
        // A line that lacks only its newline is kept, because an editor may have removed that.
        state.add(line);
        intactLength = lines.offset() + lines.line().length + 1;
      } else if (whole || (number == 1 && !lines.isTorn(Bytes.utf8(LogFormat.BEGINNING).array()))) {
        throw damaged(path(), number);
      }
    }
  }

  static GleanerException damaged(Path path, long line) {
    return GleanerException.configuration(
        line == 1
            ? "%s is not a message log of this version of Gleaner. Name another file."
                .formatted(path)
            : "Line %s of the message log %s is damaged. Restore the log from a copy, or repair that line. If a power cut has left it at the log's end, remove it and the lines after it: their messages were not acknowledged."
                .formatted(line, path));
  }

  /**
   * Cuts off a torn last line, and makes the others durable, because a killed filler may not have
   * synced them. Call it before reading items or appending.
   */
  void recover() {
    if (file.length() < intactLength) {
      file.append(new byte[] {'\n'});
    } else {
      file.truncate(intactLength);
    }
    file.sync();
    syncedLength = file.length();
    syncedItems = state.items();
  }

  /** Writes the first line of an empty log. */
  void begin(LogLine.Header header) {
    try {
      Files.setPosixFilePermissions(path(), PosixFilePermissions.fromString("rw-------"));
    } catch (IOException e) {
      // The file system has no such permissions, or the file belongs to another user.
    }
    write(header);
  }

  /** Waits until the log's disk has room for a good number of messages. */
  void awaitRoom() {
    Path folder = Objects.requireNonNull(path().toAbsolutePath().getParent());
    try {
      DiskSpace.insist(
          path(),
          () -> {
            DiskSpace.require(folder);
            return true;
          });
    } catch (IOException e) {
      // The folder takes no new files, which says nothing about the log.
    }
  }

  /** Appends one line durably. */
  void write(LogLine line) {
    durably(() -> append(line));
  }

  /** Appends a line. Call it within {@link #durably}. */
  void append(LogLine line) {
    file.append(LogFormat.encode(line));
    state.add(line);
  }

  /** Syncs the lines that {@code appends} adds. After an error, the log can only be closed. */
  void durably(Runnable appends) {
    try {
      appends.run();
      file.sync();
    } catch (RuntimeException e) {
      // After a failed sync, the next process could read lines that never reach the disk.
      try {
        file.truncate(syncedLength);
      } catch (GleanerException second) {
        e.addSuppressed(second);
      }
      throw e;
    }
    syncedLength = file.length();
    syncedItems = state.items();
  }

  Path path() {
    return file.path();
  }

  long syncedLength() {
    return syncedLength;
  }

  /** Returns the number of items in the synced lines. Any thread may call it. */
  long syncedItems() {
    return syncedItems;
  }

  /** Returns the first {@code count} items, which must be synced. It need not be closed. */
  ItemCursor firstItems(long count, boolean cleans) {
    ItemCursor all =
        new LogCursor(path(), lines(), offset -> syncedLength, Integer.MAX_VALUE, cleans);
    AtomicLong left = new AtomicLong(count);
    return () -> left.getAndDecrement() > 0 ? all.next() : null;
  }

  /** Returns a reader on the locked channel, because closing another would release the lock. */
  LineReader lines() {
    return file.lines(0);
  }

  /**
   * Returns the items that a log has now, without locking or changing it. The log must not be open
   * in this process.
   */
  static ItemCursor peek(Path path, boolean cleans) {
    if (!Files.isRegularFile(path)) {
      return () -> null;
    }
    try {
      FileChannel channel = FileChannel.open(path);
      return new LogCursor(
              path,
              new LineReader(path, channel, 0),
              offset -> LogCursor.UNLIMITED,
              Integer.MAX_VALUE,
              cleans)
          .closing(() -> close(path, channel));
    } catch (IOException e) {
      throw FileErrors.opening(path, e);
    }
  }

  /** Returns the list of a Job that reads it straight from a log, or none if it is another log. */
  static ItemCursor peekListOf(Path path, InputRule rule, String uid) {
    LogState known = peekGivenUp(path);
    return !isLogOf(rule, known)
        ? () -> null
        : MessageSelection.allBut(known.givenUp.leftOutOf(uid)).of(peek(path, rule.cleaned()));
  }

  /** Returns the item at a position of a Job's log, or nothing if the file is another log. */
  static Optional<Bytes> peekAt(Path path, InputRule rule, long position) {
    if (!isLogOf(rule, peekGivenUp(path))) {
      return Optional.empty();
    }
    try (ItemCursor items = peek(path, rule.cleaned())) {
      WorkItem item = items.next();
      while (item != null && item.index() < position) {
        item = items.next();
      }
      return Optional.ofNullable(item).map(WorkItem::body);
    }
  }

  private static boolean isLogOf(InputRule rule, LogState known) {
    return known.header().filter(it -> it.log().equals(rule.messages().log())).isPresent();
  }

  /** Reads only the header of a log, and what is given up. The log must not be open here. */
  static LogState peekGivenUp(Path path) {
    LogState state = new LogState();
    if (!Files.isRegularFile(path) || !Files.isReadable(path)) {
      return state;
    }
    byte[] wanted = Bytes.utf8(LogFormat.GIVEN_UP).array();
    try (FileChannel channel = FileChannel.open(path)) {
      for (LineReader lines = new LineReader(path, channel, 0); lines.next(); ) {
        if (lines.offset() == 0 || Arrays.mismatch(lines.line(), wanted) == wanted.length) {
          Optional.ofNullable(LogFormat.decode(lines.line()))
              .filter(state::accepts)
              .ifPresent(state::add);
        }
      }
      return state;
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }

  private static void close(Path path, FileChannel channel) {
    try {
      channel.close();
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }

  @Override
  public void close() {
    file.close();
  }
}
