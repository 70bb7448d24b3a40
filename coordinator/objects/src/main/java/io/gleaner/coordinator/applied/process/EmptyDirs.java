package io.gleaner.coordinator.applied.process;

import io.gleaner.coordinator.applied.objects.Mount;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;

/**
 * The folders that hold one worker's emptyDirs. Each is inside the temporary directory that it
 * replaces, so it has the same speed and capacity, and /dev/shm stays in memory.
 */
record EmptyDirs(String workerUid) {
  /**
   * Makes the folders writable and then deletes them. Some tools, such as Go, leave read-only
   * folders, which rm cannot empty.
   */
  private static final String REMOVE =
      "find \"$@\" -type d ! -perm -700 -exec chmod u+rwx {} \\; ; rm -rf \"$@\"";

  /**
   * Returns the folder for an emptyDir at this path. Its files survive a restart of the program.
   */
  Path create(Path mountPath) throws IOException {
    Path own = ownFolder(mountPath);
    if (!Files.isDirectory(own, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectory(
          own, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    }
    // As in Kubernetes, the program can still write here after it has changed its user.
    return Files.setPosixFilePermissions(
        Files.createDirectories(own.resolve("empty-dir")),
        PosixFilePermissions.fromString("rwxrwxrwx"));
  }

  /** Starts to delete the folders, and does not wait, because they may hold very many files. */
  void remove() throws IOException {
    List<String> folders =
        Mount.TEMP_DIRECTORIES.stream()
            .map(directory -> ownFolder(Path.of(directory)))
            .filter(folder -> Files.isDirectory(folder, LinkOption.NOFOLLOW_LINKS))
            .map(Path::toString)
            .toList();
    if (!folders.isEmpty()) {
      List<String> command = new ArrayList<>(List.of("/bin/sh", "-c", REMOVE, "gleaner-remove"));
      command.addAll(folders);
      new ProcessBuilder(command)
          .redirectOutput(Redirect.DISCARD)
          .redirectError(Redirect.DISCARD)
          .start();
    }
  }

  private Path ownFolder(Path mountPath) {
    return mountPath.resolve("gleaner-pod-" + workerUid);
  }
}
