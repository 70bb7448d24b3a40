package io.gleaner.coordinator.input;

import io.gleaner.disk.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The items of a regular file, which is read from the start each time and never copied. A cursor
 * throws a configuration error rather than return an item that has changed.
 */
public final class FileItemSource implements ItemSource {
  private final Path file;
  private final RepeatableFile content;
  private final ItemCut cut;
  private volatile OptionalLong total = OptionalLong.empty();

  private FileItemSource(Path file, ItemCut cut) {
    this.file = file;
    this.content = new RepeatableFile(file);
    this.cut = cut;
  }

  /**
   * Opens a file, which {@link #canReadAgain}. One that can have mistakes is read through: they are
   * told before anything is done. A configuration error if it is wrong or cannot be read.
   */
  public static FileItemSource open(Path file, ItemCut cut) {
    FileItemSource source = new FileItemSource(file, cut);
    if (cut.canBeWrong()) {
      source.count();
      // An empty pipe is accepted as a table without rows, but an empty file is probably a mistake.
      GleanerException.refuseIf(
          cut.format() == ItemFormat.CSV && file.toFile().length() == 0,
          file + " is empty: the first line of a table must name its columns.");
    } else {
      source.items().close();
    }
    return source;
  }

  /** Starts counting the items in the background, so that {@link #total} is known early. */
  public FileItemSource countingAhead() {
    if (total.isEmpty()) {
      DaemonThreads.start("item-counter", this::tryToCount);
    }
    return this;
  }

  private void tryToCount() {
    try {
      count();
    } catch (GleanerException e) {
      // The real reader will get the same error, and report it.
    }
  }

  private void count() {
    try (ItemCursor items = items()) {
      long count = 0;
      while (items.next() != null) {
        count++;
      }
      total = OptionalLong.of(count);
    }
  }

  /**
   * Returns whether a path can be read more than once. Pipes, devices and {@code /dev/stdin}
   * cannot, and need a {@link Spool}. A missing file counts as readable, so that {@link #open}
   * reports it.
   */
  public static boolean canReadAgain(Path file) {
    Path absolute = file.toAbsolutePath().normalize();
    if (absolute.startsWith("/dev") || absolute.startsWith("/proc")) {
      return false;
    }
    return Files.isRegularFile(file) || Files.isDirectory(file) || !Files.exists(file);
  }

  /** Opens a file or a named pipe. Throws a configuration error if it cannot be read. */
  public static InputStream stream(Path file) {
    GleanerException.refuseIf(
        Files.isDirectory(file),
        "Cannot read items from " + file + ": it is a folder. Name a file of items.");
    try {
      return Files.newInputStream(file);
    } catch (IOException e) {
      throw FileErrors.opening(file, e);
    }
  }

  @Override
  public ItemCursor items() {
    return cut.read(content.open(), file.toString(), first -> {});
  }

  @Override
  public OptionalLong total() {
    return total;
  }
}
