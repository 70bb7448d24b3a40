package io.gleaner.coordinator.input;

import io.gleaner.coordinator.durable.FileErrors;
import io.gleaner.failure.GleanerException;
import io.gleaner.process.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * The items of a regular file, read again each time from its beginning; nothing is copied. Whether
 * the file is still the same, {@link ItemDigest.HighWaterMark#check} tells: check before publishing
 * again.
 */
public final class FileItemSource implements ItemSource {
  private final Path file;
  private final ItemCut cut;
  private volatile OptionalLong total = OptionalLong.empty();

  private FileItemSource(Path file, ItemCut cut) {
    this.file = file;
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
      // A program may well write no table at all where there are no rows; nobody keeps that.
      GleanerException.refuseIf(
          cut.format() == ItemFormat.CSV && file.toFile().length() == 0,
          file + " is empty: the first line of a table must name its columns.");
    } else {
      source.items().close();
    }
    return source;
  }

  /** Counts the items on a thread of its own: {@link #total} is known before the last is taken. */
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
      // Whoever takes the items meets it too, and tells.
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
   * Whether items can be read from here more than once. They cannot from a pipe or a device, nor
   * from {@code /dev/stdin}, which is something else in the next run: record these in a {@link
   * Spool}. A missing file counts as a regular one, for {@link #open} to refuse.
   */
  public static boolean canReadAgain(Path file) {
    Path absolute = file.toAbsolutePath().normalize();
    if (absolute.startsWith("/dev") || absolute.startsWith("/proc")) {
      return false;
    }
    return Files.isRegularFile(file) || Files.isDirectory(file) || !Files.exists(file);
  }

  /** The content of a file, also of a named pipe; a configuration error if it cannot be read. */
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
    return cut.read(stream(file), file.toString(), first -> {});
  }

  @Override
  public OptionalLong total() {
    return total;
  }
}
