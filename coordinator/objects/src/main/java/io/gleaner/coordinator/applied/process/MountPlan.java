package io.gleaner.coordinator.applied.process;

import io.gleaner.coordinator.applied.objects.Mount;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Turns a worker's mounts into the steps of mount.sh, and creates the folders that they need. */
final class MountPlan {
  private final List<Mount> mounts;
  private final List<String> steps = new ArrayList<>();

  private MountPlan(List<Mount> mounts) {
    this.mounts = mounts;
  }

  static List<String> steps(List<Mount> mounts, EmptyDirs emptyDirs) throws IOException {
    MountPlan plan = new MountPlan(mounts);
    Map<Path, Path> folders = new TreeMap<>();
    for (Path path : plan.paths(Mount.Type.EMPTY_DIR)) {
      folders.put(path.toRealPath(), emptyDirs.create(path.toRealPath()));
    }
    plan.protectReadOnlyPaths(folders.values());
    for (Map.Entry<Path, Path> emptyDir : folders.entrySet()) {
      plan.cover(emptyDir.getKey(), emptyDir.getValue());
    }
    return plan.steps;
  }

  /**
   * Makes the read-only paths read-only. That is possible only for a whole mount, so each path is
   * first bind-mounted on itself.
   */
  private void protectReadOnlyPaths(Collection<Path> emptyDirFolders) throws IOException {
    SortedSet<Path> readOnly = realPaths(paths(Mount.Type.READ_ONLY));
    SortedSet<Path> separate = realPaths(paths(Mount.Type.WRITABLE));
    separate.addAll(emptyDirFolders);
    // Other writable paths are left as they are, because files cannot be renamed across mounts.
    separate.removeIf(path -> readOnly.stream().noneMatch(path::startsWith));
    separate.addAll(readOnly);
    separate.forEach(path -> bind(path, path));
    readOnly.forEach(path -> steps.addAll(List.of("read-only", path.toString())));
  }

  /**
   * Mounts a folder over a directory, and keeps visible the paths below the directory that the
   * program needs.
   */
  private void cover(Path directory, Path folder) throws IOException {
    SortedSet<Path> kept = paths(Mount.Type.READ_ONLY, Mount.Type.WRITABLE, Mount.Type.VISIBLE);
    kept.addAll(realPaths(kept));
    kept.removeIf(path -> path.equals(directory) || !path.startsWith(directory));
    for (Path path : kept) {
      if (kept.headSet(path).stream().anyMatch(path::startsWith)) {
        continue;
      }
      if (!Files.exists(path)) {
        // Create a missing hostPath. Otherwise the program's files there would be deleted with the
        // emptyDir.
        Files.createDirectories(path);
      }
      Path mountPoint = folder.resolve(directory.relativize(path));
      boolean isFolder = Files.isDirectory(path);
      Files.createDirectories(isFolder ? mountPoint : mountPoint.getParent());
      if (!Files.exists(mountPoint)) {
        Files.createFile(mountPoint);
      }
      bind(path, mountPoint);
    }
    bind(folder, directory);
  }

  private void bind(Path from, Path to) {
    steps.addAll(List.of("bind", from.toString(), to.toString()));
  }

  /** Returns the paths of these types, each folder before its contents. */
  private SortedSet<Path> paths(Mount.Type... types) {
    SortedSet<Path> paths = new TreeSet<>();
    mounts.stream()
        .filter(mount -> List.of(types).contains(mount.type()))
        .forEach(mount -> paths.add(Path.of(mount.path()).toAbsolutePath().normalize()));
    return paths;
  }

  /** Resolves symbolic links, and leaves out the paths that do not exist. */
  private static SortedSet<Path> realPaths(Collection<Path> paths) throws IOException {
    SortedSet<Path> real = new TreeSet<>();
    for (Path path : paths) {
      if (Files.exists(path)) {
        real.add(path.toRealPath());
      }
    }
    return real;
  }
}
