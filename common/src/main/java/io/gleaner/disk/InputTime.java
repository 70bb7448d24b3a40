package io.gleaner.disk;

import java.io.IOException;
import java.nio.file.FileVisitOption;
import java.nio.file.FileVisitResult;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.SimpleFileVisitor;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Set;

/**
 * Finds out how new an input is. A folder is as new as the newest entry below it, apart from hidden
 * folders and from what moving the item's own output into place has changed.
 */
public final class InputTime extends SimpleFileVisitor<Path> {
  private final Path root;
  private final Path output;
  private final FileTime placedAt;
  private FileTime newest = FileTime.fromMillis(0);

  private InputTime(Path root, Path output) throws IOException {
    this.root = root;
    this.output = output;
    this.placedAt = (FileTime) Files.getAttribute(output, "unix:ctime", LinkOption.NOFOLLOW_LINKS);
  }

  /** Returns the time of an input of the item that has written {@code output}. Both must exist. */
  public static FileTime of(Path input, Path output) throws IOException {
    BasicFileAttributes facts = Files.readAttributes(input, BasicFileAttributes.class);
    if (!facts.isDirectory()) {
      return facts.lastModifiedTime();
    }
    InputTime walk =
        new InputTime(
            input.toRealPath(),
            output.resolveSibling(".").toRealPath().resolve(output.getFileName()));
    Files.walkFileTree(walk.root, Set.of(FileVisitOption.FOLLOW_LINKS), Integer.MAX_VALUE, walk);
    return walk.newest;
  }

  @Override
  public FileVisitResult preVisitDirectory(Path folder, BasicFileAttributes facts) {
    if (isHidden(folder) || isOutput(folder, facts)) {
      return FileVisitResult.SKIP_SUBTREE;
    }
    return output.startsWith(folder) ? FileVisitResult.CONTINUE : visitFile(folder, facts);
  }

  @Override
  public FileVisitResult visitFile(Path file, BasicFileAttributes facts) {
    if (facts.lastModifiedTime().compareTo(newest) > 0 && !isOutput(file, facts)) {
      newest = facts.lastModifiedTime();
    }
    return FileVisitResult.CONTINUE;
  }

  @Override
  public FileVisitResult visitFileFailed(Path file, IOException unreadableOrLoop) {
    // The command cannot have read anything new there either.
    return FileVisitResult.CONTINUE;
  }

  private boolean isHidden(Path folder) {
    return !folder.equals(root) && String.valueOf(folder.getFileName()).startsWith(".");
  }

  /** Returns true for the output, and for an entry such as OUTPUT.log that was placed with it. */
  private boolean isOutput(Path entry, BasicFileAttributes facts) {
    return entry.equals(output)
        || (entry.toString().startsWith(output + ".")
            && facts.lastModifiedTime().compareTo(placedAt) <= 0);
  }
}
