package io.gleaner.disk;

import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import java.io.IOException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The version of a file, or of a folder with all files below it that are not in hidden folders.
 * Symbolic links are followed.
 *
 * @param version a {@link Fingerprint} of the sizes and modification times
 * @param modifiedAt the latest modification time, in nanoseconds since the epoch
 */
public record FileStamp(long version, long modifiedAt, boolean isFolder) {
  /** Returns the stamp of a path, or null if it does not exist or cannot be read. */
  public static @Nullable FileStamp of(Path path) {
    return of(path, entry -> false);
  }

  /** Like {@link #of(Path)}, without those entries of a folder that are {@code ignored}. */
  public static @Nullable FileStamp of(Path path, Predicate<Path> ignored) {
    try {
      BasicFileAttributes facts = Files.readAttributes(path, BasicFileAttributes.class);
      if (!facts.isDirectory()) {
        return new FileStamp(version(Fingerprint.EMPTY, facts), nanos(facts), false);
      }
      Walk walk = new Walk(path, ignored);
      Files.walkFileTree(path, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, walk);
      return new FileStamp(walk.sum, walk.latest, true);
    } catch (IOException e) {
      return null;
    }
  }

  private static long version(long name, BasicFileAttributes facts) {
    return Fingerprint.add(Fingerprint.add(name, facts.size()), nanos(facts));
  }

  private static long nanos(BasicFileAttributes facts) {
    return facts.lastModifiedTime().to(TimeUnit.NANOSECONDS);
  }

  /** Adds the versions of the files up, so that the order of a listing plays no part. */
  private static final class Walk extends SimpleFileVisitor<Path> {
    private final Path root;
    private final Predicate<Path> ignored;
    private long sum = Fingerprint.EMPTY;
    private long latest;

    Walk(Path root, Predicate<Path> ignored) {
      this.root = root;
      this.ignored = ignored;
    }

    @Override
    public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes facts) {
      return isLeftOut(folder) ? FileVisitResult.SKIP_SUBTREE : FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFile(Path file, BasicFileAttributes facts) {
      if (!ignored.test(file)) {
        sum += version(Fingerprint.of(Bytes.utf8(root.relativize(file).toString())), facts);
        latest = Math.max(latest, nanos(facts));
      }
      return FileVisitResult.CONTINUE;
    }

    @Override
    public FileVisitResult visitFileFailed(Path file, IOException error) throws IOException {
      if (error instanceof NoSuchFileException
          || error instanceof FileSystemLoopException
          || isLeftOut(file)) {
        return FileVisitResult.CONTINUE;
      }
      throw error;
    }

    private boolean isLeftOut(Path folder) {
      return !folder.equals(root)
          && (String.valueOf(folder.getFileName()).startsWith(".") || ignored.test(folder));
    }
  }
}
