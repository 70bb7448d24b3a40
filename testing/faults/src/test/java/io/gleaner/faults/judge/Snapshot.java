package io.gleaner.faults.judge;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The contents, permissions and modification times of everything in a folder. */
final class Snapshot {
  private record Attributes(FileTime modified, Set<PosixFilePermission> permissions) {}

  private final Path root;
  private final Map<Path, Attributes> attributes = new TreeMap<>();
  private final Map<Path, byte[]> contents = new HashMap<>();

  Snapshot(Path root) throws IOException {
    this.root = root;
    for (Path path : childrenFirst(root)) {
      attributes.put(path, attributesOf(path));
      if (Files.isRegularFile(path)) {
        contents.put(path, Files.readAllBytes(path));
      }
    }
  }

  /** Undoes all changes. It writes files in place, and does not touch those that are unchanged. */
  void restore() throws IOException {
    for (Path path : childrenFirst(root)) {
      if (!attributes.containsKey(path)) {
        Files.delete(path);
      }
    }
    for (Path path : attributes.keySet()) {
      byte[] content = contents.get(path);
      if (content == null) {
        Files.createDirectories(path);
      } else if (!Files.exists(path) || !Arrays.equals(content, Files.readAllBytes(path))) {
        Files.write(path, content);
      }
    }
    for (Map.Entry<Path, Attributes> entry : attributes.entrySet()) {
      if (!attributesOf(entry.getKey()).equals(entry.getValue())) {
        Files.setPosixFilePermissions(entry.getKey(), entry.getValue().permissions());
        Files.setLastModifiedTime(entry.getKey(), entry.getValue().modified());
      }
    }
  }

  static List<Path> childrenFirst(Path root) throws IOException {
    try (Stream<Path> paths = Files.walk(root)) {
      return paths.sorted(Comparator.reverseOrder()).toList();
    }
  }

  private static Attributes attributesOf(Path path) throws IOException {
    return new Attributes(Files.getLastModifiedTime(path), Files.getPosixFilePermissions(path));
  }
}
