package io.gleaner.coordinator.store;

import io.gleaner.disk.AppendChannel;
import io.gleaner.disk.FileErrors;
import io.gleaner.disk.LineReader;
import io.gleaner.disk.OwnPath;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The open files behind a {@link ResultLog}. A process follows the file, writes it, or adds lines
 * that only it sees to a temporary continuation. Not thread-safe.
 */
final class ResultLogFile implements AutoCloseable {
  private final Path path;
  private final String job;
  private final String uid;

  /** Files that were read earlier. They stay open, because another thread may be reading. */
  private final List<FileChannel> replaced = new ArrayList<>();

  private @Nullable AppendChannel written;
  private @Nullable FileChannel followed;
  private @Nullable Object followedKey;
  private @Nullable LineReader anywhere;
  private @Nullable FileChannel anywhereIn;

  /** The offset at which the temporary continuation begins, or -1 if there is none. */
  private long privateFrom = -1;

  ResultLogFile(Path path, String job, String uid) {
    this.path = path;
    this.job = job;
    this.uid = uid;
  }

  /** Locks the file, and converts it if release 0.1.0-SNAPSHOT (2026-11-28) has written it. */
  AppendChannel openForWriting() {
    AppendChannel opened = new AppendChannel(path);
    if (UnnumberedResults.begin(opened.lines(0), uid)) {
      opened.close();
      UnnumberedResults.convert(path, job, uid);
      opened = new AppendChannel(path);
    }
    written = opened;
    return opened;
  }

  /** Returns whether lines can be added, to the file or to its continuation. */
  boolean isWritable() {
    return written != null;
  }

  AppendChannel writer() {
    if (written == null) {
      throw new IllegalStateException("another process writes " + path);
    }
    return written;
  }

  boolean hasContinuation() {
    return privateFrom >= 0;
  }

  /** Returns whether the line at an offset is in the temporary continuation. */
  boolean isPrivate(long offset) {
    return hasContinuation() && offset >= privateFrom;
  }

  /**
   * Opens the file once it exists, and again when a takeover has replaced it with a copy. Returns
   * false if there is nothing to read.
   */
  boolean follow() {
    try {
      Object key = Files.readAttributes(path, BasicFileAttributes.class).fileKey();
      if (followed == null || !Objects.equals(key, followedKey)) {
        FileChannel current = openToFollow();
        if (followed != null) {
          replaced.add(followed);
        }
        followed = current;
        followedKey = key;
      }
    } catch (NoSuchFileException e) {
      // Nothing has been collected yet, or the Job has been deleted.
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
    return followed != null;
  }

  private FileChannel openToFollow() throws IOException {
    FileChannel channel = FileChannel.open(path, StandardOpenOption.READ);
    if (!UnnumberedResults.begin(new LineReader(path, channel, 0), uid)) {
      return channel;
    }
    channel.close();
    UnnumberedResults.convert(path, job, uid);
    return FileChannel.open(path, StandardOpenOption.READ);
  }

  /**
   * Makes NFS show what another machine has added, which it promises only when a file is opened.
   */
  void revalidate() {
    try {
      if (written == null) {
        FileChannel.open(path).close();
      }
    } catch (NoSuchFileException e) {
      // The run of an unnamed Job deletes its log at the end.
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }

  /** Begins a temporary continuation at an offset. */
  void continueAt(long offset) {
    try {
      OwnPath temporary = OwnPath.createTempFile("gleaner-results");
      try (RandomAccessFile sparse = new RandomAccessFile(temporary.path().toFile(), "rw")) {
        // The hole gives the new lines the offsets that they would have in the file.
        sparse.setLength(offset);
        written = new AppendChannel(temporary.path());
      } finally {
        temporary.deleteFile();
      }
      privateFrom = offset;
    } catch (IOException e) {
      throw FileErrors.writing("a temporary file for the results of job " + job, e);
    }
  }

  /**
   * Locks the file and durably moves the continuation there, with its large outputs. It does
   * nothing if another process has added lines since the continuation began.
   */
  void publishContinuation(OutputFolder outputs) {
    AppendChannel continuation = writer();
    AppendChannel opened = new AppendChannel(path);
    try {
      if (opened.length() < privateFrom || opened.lines(privateFrom).next()) {
        return;
      }
      opened.truncate(privateFrom);
      for (LineReader added = continuation.lines(privateFrom); added.next(); ) {
        if (ResultLine.mayNameFile(added.line())) {
          outputs.keep(ResultLine.decode(added.line()));
        }
        opened.append(added.line(), new byte[] {'\n'});
      }
      opened.sync();
      replaced.add(continuation.channel());
      written = opened;
      privateFrom = -1;
    } catch (IOException e) {
      throw FileErrors.writing(path, e);
    } finally {
      if (hasContinuation()) {
        opened.close();
      }
    }
  }

  /** Returns a new reader, which must not go beyond {@link #endOfReader}. */
  LineReader reader(long from) {
    return new LineReader(path, channelAt(from), from);
  }

  /** Returns how far towards an offset a reader gets before the continuation begins. */
  long endOfReader(long from, long to) {
    return from < privateFrom ? Math.min(to, privateFrom) : to;
  }

  /** Returns a reader for single lines, which keeps its buffer from one call to the next. */
  LineReader sharedReader(long offset) {
    if (anywhere == null || !channelAt(offset).equals(anywhereIn)) {
      anywhereIn = channelAt(offset);
      anywhere = reader(offset);
    }
    anywhere.seek(offset);
    return anywhere;
  }

  private FileChannel channelAt(long offset) {
    return written != null && offset >= privateFrom
        ? written.channel()
        : Objects.requireNonNull(followed);
  }

  @Override
  public void close() {
    // Both handles are closed together, because closing either one releases the writer's lock.
    try (FileChannel reading = followed;
        AppendChannel writing = written) {
      for (FileChannel earlier : replaced) {
        earlier.close();
      }
    } catch (IOException e) {
      throw FileErrors.reading(path, e);
    }
  }
}
