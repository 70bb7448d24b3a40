package io.gleaner.worker.handler.container;

import io.gleaner.command.CommandReading;
import io.gleaner.command.SystemFolder;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.process.TemporaryFolder;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the paths of the host that a container gets under the same names. Not thread-safe. */
final class Mounts {
  /**
   * Once this many mounted paths share a parent folder, the parent is mounted instead, because
   * later items probably need more paths in it.
   */
  private static final int MIN_NEIGHBOURS = 4;

  private static final int MAX_ENTRIES_SEARCHED = 1000;
  private static final int MAX_LINKS = 40;

  private static final Path TMP = Path.of("/tmp");

  private final Path workingFolder;
  private final TopLinks links;
  private final NavigableSet<Path> paths = new TreeSet<>();

  /** How sure it is that a command needs a path of the host. */
  private enum Evidence {
    DECLARED,
    /** The command, its script or the item names it. */
    MENTIONED,
    /**
     * It was only found nearby. It must not make items share the host's /tmp, or hide a folder of
     * the image behind a parent that the host happens to have.
     */
    INCIDENTAL
  }

  Mounts(Path workingFolder, TopLinks links) {
    this.workingFolder = workingFolder;
    this.links = links;
  }

  /** Returns the paths, none of which is below another. */
  List<Path> paths() {
    return List.copyOf(paths);
  }

  boolean covers(Path path) {
    return upwardsFrom(path).anyMatch(paths::contains);
  }

  /** Returns true for a path of the host, and for a folder that such a path is mounted in. */
  boolean touches(Path path) {
    return covers(path) || !below(path).isEmpty();
  }

  /** Adds a folder, or a file with its neighbours, and whatever links on the way lead to. */
  void add(Path path) {
    follow(path, Evidence.DECLARED);
  }

  /** Adds a declared input. If it is a folder, the links among its first entries count too. */
  void addInput(Bytes name) {
    Path input = RawPath.of(workingFolder, name);
    add(input);
    try (Stream<Path> entries = Files.walk(input.toRealPath())) {
      entries.limit(MAX_ENTRIES_SEARCHED).filter(Files::isSymbolicLink).forEach(this::add);
    } catch (IOException | UncheckedIOException e) {
      // The command reports an input that it cannot read.
    }
  }

  /** Adds the files that a value or its parts may name, except those of the system. */
  void addMentioned(Bytes value) {
    CommandReading.possiblePaths(value).forEach(this::addUndeclared);
  }

  /** Adds what may be a path, unless it is the system's. For a folder, its links count too. */
  void addUndeclared(Bytes name) {
    Path path = RawPath.of(workingFolder, name);
    follow(path, Evidence.MENTIONED);
    if (covers(path.normalize()) && Files.isDirectory(path)) {
      addLinksIn(path);
    }
  }

  /**
   * Adds a path that a Python function or a module holds. A file below /tmp counts as temporary,
   * and is not mounted.
   */
  void addIncidental(Bytes name) {
    Path path = RawPath.of(workingFolder, name);
    boolean isFolder = Files.isDirectory(path);
    if (isFolder || covers(path.normalize()) || !path.normalize().startsWith(TMP)) {
      follow(path, Evidence.INCIDENTAL);
    }
    if (isFolder && covers(path.normalize())) {
      addLinksIn(path);
    }
  }

  /**
   * Adds a path in the arguments of a Python call. If only its top folder, such as /srv, exists on
   * the host, it probably names a file of the image, and nothing is mounted.
   */
  void addArgumentOfCall(Bytes name) {
    Path path = RawPath.of(workingFolder, name).normalize();
    if (path.startsWith(TMP)
        || covers(path)
        || Files.exists(path)
        || upwardsFrom(path).anyMatch(it -> it.getNameCount() > 1 && Files.exists(it))) {
      addUndeclared(name);
    }
  }

  /** Adds what the links at the top of a folder lead to, except for the system's files. */
  void addLinksIn(Path folder) {
    links.in(folder).forEach(link -> follow(link, Evidence.INCIDENTAL));
  }

  /** Replaces several paths of one file system with the nearest folder that has them all. */
  void joinNeighbours() {
    List<Path> parents =
        paths.stream()
            .flatMap(path -> upwardsFrom(path).skip(1))
            .distinct()
            .filter(parent -> !belongsToImage(parent))
            .sorted(Comparator.comparingInt(Path::getNameCount).reversed())
            .toList();
    for (Path parent : parents) {
      List<Path> inside = below(parent);
      // A running container would not see the file systems that an automounter adds later.
      if (inside.size() >= MIN_NEIGHBOURS
          && inside.stream().allMatch(path -> isOnSameDevice(path, parent))) {
        mount(parent);
      }
    }
  }

  private static boolean belongsToImage(Path path) {
    return SystemFolder.of(path).belongsToImage();
  }

  private static boolean isOnSameDevice(Path one, Path other) {
    try {
      return Files.getAttribute(one, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
    } catch (IOException removed) {
      return false;
    }
  }

  private static Stream<Path> upwardsFrom(Path path) {
    return Stream.iterate(path, Objects::nonNull, Path::getParent);
  }

  private List<Path> below(Path folder) {
    return paths.tailSet(folder).stream()
        .takeWhile(path -> path.toString().startsWith(folder.toString()))
        .filter(path -> path.startsWith(folder))
        .toList();
  }

  private void follow(Path start, Evidence evidence) {
    Path next = start;
    for (int step = 0; next != null && step < MAX_LINKS; step++) {
      Path path = next.normalize();
      if (evidence != Evidence.DECLARED && !covers(path) && belongsToImage(path)) {
        return;
      }
      Path folder = Files.isDirectory(path) ? path : path.getParent();
      if (evidence == Evidence.INCIDENTAL && folder != null && folder.getNameCount() == 1) {
        if (!path.equals(TMP)) {
          mount(path);
        }
      } else if (folder != null && !Files.exists(folder)) {
        if (evidence != Evidence.INCIDENTAL) {
          mountPlaceOf(folder);
        }
      } else {
        mount(folder == null || SystemFolder.isNeverMounted(folder) ? path : folder);
      }
      next = throughFirstLink(next);
    }
  }

  /** The command may create a missing folder, which must not vanish with the container. */
  private void mountPlaceOf(Path missing) {
    upwardsFrom(missing)
        .filter(Files::exists)
        .findFirst()
        .filter(Files::isWritable)
        .ifPresent(this::mount);
  }

  /** Replaces a path's first link with its target, or returns null if it has no link. */
  private static @Nullable Path throughFirstLink(Path path) {
    Path start = Path.of("/");
    for (int i = 0; i < path.getNameCount(); i++) {
      start = start.resolve(path.getName(i));
      if (Files.isSymbolicLink(start)) {
        try {
          Path target = start.resolveSibling(Files.readSymbolicLink(start));
          return i + 1 == path.getNameCount()
              ? target
              : target.resolve(path.subpath(i + 1, path.getNameCount()));
        } catch (IOException removed) {
          return null;
        }
      }
    }
    return null;
  }

  /** Adds exactly this path, if it exists and may be mounted. */
  void mount(Path path) {
    if (covers(path)
        || SystemFolder.isNeverMounted(path)
        || !Files.exists(path)
        || (Files.isDirectory(path) && !Files.isExecutable(path))) {
      return;
    }
    Bytes name = RawPath.name(path);
    if (!name.isUtf8() || TemporaryFolder.AWKWARD.matcher(name.text()).find()) {
      mount(Objects.requireNonNull(path.getParent()));
    } else {
      below(path).forEach(paths::remove);
      paths.add(path);
    }
  }
}
