package io.gleaner.coordinator.owner;

import io.gleaner.config.Endpoints;
import io.gleaner.config.FolderRemoval;
import io.gleaner.config.LocalWorkers;
import io.gleaner.config.StateFolder;
import io.gleaner.disk.BulkFile;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Puts the files of a state folder out of the reach of a replaced owner, which may wake at any
 * time. Each file that it may have open is replaced with a copy of the same name, and so is the
 * working folder of its Redis. What they write later goes to deleted files.
 *
 * <p>Every step can be repeated after a crash, and fails if this process is replaced in its turn.
 */
record Takeover(Generation successor) {
  /** Matches the result log, the copy of the input, and the notes of what was printed. */
  private static final Pattern KEPT_OPEN = Pattern.compile("(results|items|shown)-.*(?<!\\.new)");

  void run() {
    StateFolder folder = successor.folder();
    try {
      Path unused = DiskSpace.insist(folder.path(), this::replaceFiles);
      // The locks of another node's workers prove nothing here, so their leases must expire.
      FolderRemoval.delete(successor.fenced(LocalWorkers.FOLDER));
      Files.deleteIfExists(successor.fenced(Endpoints.EMBEDDED_FILE));
      BulkFile.syncFolder(folder.path());
      successor.completeTakeover();
    } catch (IOException e) {
      folder.requireNotReplaced();
      throw FileErrors.writing(folder.path(), e);
    }
  }

  private Path replaceFiles() throws IOException {
    Path folder = successor.folder().path();
    new RedisData(successor.folder()).replaceWithCopy(successor);
    Path draft = successor.workspace().resolve("copy");
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path file : entries.filter(Takeover::mayBeOpen).toList()) {
        DurableCopy.ofFile(file, draft);
        Files.move(draft, file, StandardCopyOption.ATOMIC_MOVE);
      }
    }
    return folder;
  }

  private static boolean mayBeOpen(Path file) {
    return KEPT_OPEN.matcher(String.valueOf(file.getFileName())).matches()
        && Files.isRegularFile(file);
  }
}
