package io.gleaner.command;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Looks at files from the run's folder, and tells the user's own from installed ones. */
final class Project {
  private static final List<String> TOP_MARKS =
      List.of(".git", "pyproject.toml", "setup.py", "package.json", "DESCRIPTION", "cpanfile");
  private static final List<String> ENVIRONMENT_MARKS = List.of("conda-meta", "pyvenv.cfg");
  private static final Set<String> INSTALLED_FOLDERS =
      Set.of(
          "node_modules", "site-packages", "dist-packages", "renv", "shims", "__pycache__", ".git");
  private static final int MAX_LEVELS = 6;
  private static final int MAX_SCRIPT_BYTES = 256 << 10;

  private final Path folder;
  private final String name;
  private final Path home;
  private final List<Path> tops = new ArrayList<>();
  private final Map<Path, Boolean> installed = new HashMap<>();

  Project(Path folder, String home) {
    this.folder = folder;
    this.name = RawPath.name(folder).latin1();
    this.home = path(Names.isFixed(home) && !home.isEmpty() ? home : "/");
  }

  /** Returns the absolute path of a {@linkplain Names#isFixed fixed} name. */
  Path path(String file) {
    return RawPath.of(Bytes.latin1(file.startsWith("/") ? file : name + "/" + file));
  }

  String absolute(String file) {
    return file.indexOf(Names.UNKNOWN) == 0 ? file : Names.join(name, file);
  }

  /** Returns a normalized name, which is relative if the file is below the run's folder. */
  String relative(String file) {
    String plain = Names.normalize(file);
    return (plain + "/").startsWith(name + "/")
        ? plain.substring(Math.min(plain.length(), name.length() + 1))
        : plain;
  }

  String nameOf(Path path) {
    return relative(RawPath.name(path).latin1());
  }

  boolean isFile(String file) {
    return Names.isFixed(file) && Files.isRegularFile(path(file));
  }

  boolean isFolder(String file) {
    return Names.isFixed(file) && Files.isDirectory(path(file));
  }

  /** Returns the beginning of a file, or an empty text if it is binary or cannot be read. */
  static String read(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      String text = Bytes.wrap(in.readNBytes(MAX_SCRIPT_BYTES)).latin1();
      return text.indexOf('\0') < 0 ? text : "";
    } catch (IOException e) {
      // The command reports a script that it cannot read.
      return "";
    }
  }

  /** Returns the file that a link leads to, or nothing if the path is no link. */
  static Optional<Path> target(Path link) {
    try {
      // Kubernetes links the files of a ConfigMap to a folder that has another name in each pod.
      return Files.isSymbolicLink(link) && !Files.readSymbolicLink(link).startsWith("..data")
          ? Optional.of(link.toRealPath())
          : Optional.empty();
    } catch (IOException removed) {
      return Optional.empty();
    }
  }

  /** Counts a folder as a part of the project, and returns it with its parents in the project. */
  List<Path> include(Path start) {
    if (!mayBeOwn(start, true) && SystemFolder.of(start) != SystemFolder.TEMPORARY) {
      return List.of();
    }
    List<Path> upwards = new ArrayList<>(List.of(start));
    int count = 1;
    for (Path at = start; !isTop(at) && upwards.size() <= MAX_LEVELS; ) {
      at = at.getParent();
      if (at == null || at.getParent() == null || (at.equals(home) && !at.equals(folder))) {
        break;
      }
      upwards.add(at);
      count = at.startsWith(folder) || isTop(at) ? upwards.size() : count;
    }
    tops.add(upwards.get(count - 1));
    return upwards.subList(0, count);
  }

  private static boolean isTop(Path path) {
    return hasAny(path, TOP_MARKS);
  }

  private static boolean hasAny(Path path, List<String> names) {
    return names.stream().anyMatch(mark -> Files.exists(path.resolve(mark)));
  }

  /** Returns whether a path is below the run's folder, or below one that was included. */
  boolean contains(Path path) {
    return Stream.concat(Stream.of(folder), tops.stream())
        .anyMatch(top -> path.startsWith(top) && !isOutside(top, path));
  }

  /** A run in the root or the home folder does not make the system or all settings its project. */
  private boolean isOutside(Path top, Path path) {
    return top.getParent() == null
        ? SystemFolder.of(path) != SystemFolder.NONE
        : top.equals(home)
            && !path.equals(home)
            && path.getName(home.getNameCount()).toString().startsWith(".");
  }

  /** Returns the row of the table for a path, which is none inside the project. */
  SystemFolder systemFolderOf(Path path) {
    return contains(path) ? SystemFolder.NONE : SystemFolder.of(path);
  }

  /** Returns whether a folder belongs to an environment, a package manager or a version manager. */
  boolean isInstalled(Path path) {
    Path parent = path.getParent();
    if (parent == null || folder.startsWith(path)) {
      return false;
    }
    Boolean known = installed.get(path);
    if (known == null) {
      known =
          INSTALLED_FOLDERS.contains(String.valueOf(path.getFileName()))
              || isInstalled(parent)
              || hasAny(path, ENVIRONMENT_MARKS);
      installed.put(path, known);
    }
    return known;
  }

  /** Returns whether a file or folder that only a script names may be the user's own. */
  boolean mayBeOwn(Path path, boolean isFolder) {
    SystemFolder place = systemFolderOf(path);
    return (place == SystemFolder.NONE || place == SystemFolder.OPTIONAL)
        && path.getParent() != null
        && !isInstalled(isFolder ? path : path.resolveSibling(""));
  }
}
