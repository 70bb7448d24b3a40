package io.gleaner.coordinator.owner;

import io.gleaner.disk.BulkFile;
import io.gleaner.disk.OwnPath;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Copies files to which another process may be appending, so that the copies survive a power cut.
 */
final class DurableCopy {
  private DurableCopy() {}

  static void ofFile(Path from, OwnPath to) throws IOException {
    to.deleteFile();
    Files.copy(from, to.path());
    try (FileChannel copy = FileChannel.open(to.path(), StandardOpenOption.WRITE)) {
      copy.force(true);
    }
  }

  /**
   * Copies a folder with its contents. It starts again if a file was added or removed meanwhile, as
   * happens when Redis rewrites its data.
   */
  static void ofFolder(Path from, OwnPath to) throws IOException {
    Set<Path> entries;
    do {
      entries = entries(from);
      to.delete();
      Files.copy(from.toRealPath(), to.path());
      try {
        for (Path entry : entries) {
          OwnPath target = to.child(String.valueOf(entry.getFileName()));
          if (Files.isDirectory(entry)) {
            ofFolder(entry, target);
          } else {
            ofFile(entry, target);
          }
        }
      } catch (NoSuchFileException e) {
        if (entries.equals(entries(from))) {
          throw e;
        }
        entries = null;
      }
    } while (!entries(from).equals(entries));
    BulkFile.syncFolder(to.path());
  }

  private static Set<Path> entries(Path folder) throws IOException {
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.collect(Collectors.toSet());
    }
  }
}
