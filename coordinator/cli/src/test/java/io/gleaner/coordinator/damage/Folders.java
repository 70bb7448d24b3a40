package io.gleaner.coordinator.damage;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Lists, copies and deletes whole folders. */
final class Folders {
  private Folders() {}

  /** Returns the sorted names in a folder, or none if the folder does not exist. */
  static List<String> names(Path folder) throws IOException {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> entries = Files.list(folder)) {
      return entries.map(entry -> String.valueOf(entry.getFileName())).sorted().toList();
    }
  }

  /** Returns the regular files at or below a path, sorted. */
  static List<Path> files(Path root) throws IOException {
    return walk(root).stream().filter(Files::isRegularFile).toList();
  }

  /** Copies a folder with the exact times of its files, which a refresh compares. */
  static void copy(Path from, Path to) throws IOException {
    for (Path source : walk(from)) {
      Path target = to.resolve(from.relativize(source));
      Files.copy(source, target, StandardCopyOption.COPY_ATTRIBUTES);
      Files.setLastModifiedTime(target, Files.getLastModifiedTime(source));
    }
  }

  static void delete(Path root) throws IOException {
    for (Path path : walk(root).stream().sorted(Comparator.reverseOrder()).toList()) {
      Files.deleteIfExists(path);
    }
  }

  private static List<Path> walk(Path root) throws IOException {
    if (!Files.exists(root)) {
      return List.of();
    }
    try (Stream<Path> all = Files.walk(root)) {
      return all.sorted().toList();
    }
  }
}
