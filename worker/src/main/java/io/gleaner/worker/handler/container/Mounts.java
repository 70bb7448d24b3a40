package io.gleaner.worker.handler.container;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Collects the paths of the host that a container gets under the same names. Not thread-safe. */
final class Mounts {
  /** Mounting one of these would replace the image's own system. */
  private static final Pattern NEVER =
      Pattern.compile(
          "/(etc|opt|run|var|home|usr|usr/local|(usr/(local/)?)?(s?bin|lib(32|64)?|share))?|/(proc|sys|dev(?!/shm))(/.*)?");

  private static final Pattern OF_IMAGE =
      Pattern.compile("/(usr|s?bin|lib(32|64)?|etc|opt|run(?!/media)|var/(lib|run))(/.*)?");

  /** The engines' options cannot express these characters. */
  private static final Pattern AWKWARD = Pattern.compile("[,:\"\\\\$`\\p{Cntrl}]|\\s$");

  private static final int MAX_ENTRIES_SEARCHED = 1000;
  private static final int MAX_LINKS = 40;

  private final Path workingFolder;
  private final Set<Path> paths = new TreeSet<>();

  Mounts(Path workingFolder) {
    this.workingFolder = workingFolder;
  }

  /** Returns the paths, none of which is below another. */
  List<Path> paths() {
    return List.copyOf(paths);
  }

  boolean covers(Path path) {
    return paths.stream().anyMatch(path::startsWith);
  }

  /** Adds a folder, or a file with its neighbours, and whatever links on the way lead to. */
  void add(Path path) {
    follow(path, /* declared= */ true);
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

  /** Adds the files that a word or its parts may name, except those of the system. */
  void addMentioned(Bytes word) {
    Mentions.inWord(word).forEach(this::addUndeclared);
  }

  /** Adds the files that a word of the command mentions, and those that its scripts mention. */
  void addWithScripts(Bytes word) {
    addMentioned(word);
    Mentions.inScripts(word, workingFolder).forEach(this::addUndeclared);
  }

  /** Returns whether a path in a command means the image's file, even if the host has one too. */
  static boolean belongsToImage(Path path) {
    return matches(OF_IMAGE, path);
  }

  private void addUndeclared(Bytes name) {
    follow(RawPath.of(workingFolder, name), /* declared= */ false);
  }

  private void follow(Path start, boolean declared) {
    Path next = start;
    for (int links = 0; next != null && links < MAX_LINKS; links++) {
      Path path = next.normalize();
      if (!declared && !covers(path) && belongsToImage(path)) {
        return;
      }
      Path folder = Files.isDirectory(path) ? path : path.getParent();
      if (folder != null && !Files.exists(folder)) {
        mountPlaceOf(folder);
      } else {
        mount(folder == null || matches(NEVER, folder) ? path : folder);
      }
      next = throughFirstLink(next);
    }
  }

  /** The command may create a missing folder, which must not vanish with the container. */
  private void mountPlaceOf(Path missing) {
    Stream.iterate(missing, Objects::nonNull, Path::getParent)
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

  private void mount(Path path) {
    if (covers(path)
        || matches(NEVER, path)
        || !Files.exists(path)
        || (Files.isDirectory(path) && !Files.isExecutable(path))) {
      return;
    }
    Bytes name = RawPath.name(path);
    if (!name.isUtf8() || AWKWARD.matcher(name.text()).find()) {
      mount(Objects.requireNonNull(path.getParent()));
    } else {
      paths.removeIf(other -> other.startsWith(path));
      paths.add(path);
    }
  }

  private static boolean matches(Pattern pattern, Path path) {
    return pattern.matcher(path.toString()).matches();
  }
}
