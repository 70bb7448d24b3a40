package io.gleaner.worker.handler.container;

import io.gleaner.disk.RawPath;
import io.gleaner.item.SingleQuotes;
import io.gleaner.worker.scratch.MountLine;
import io.gleaner.worker.scratch.VisibleFiles;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The writable folders that an engine or an image gives a container, and removes with it: the
 * image's volumes, and file systems in memory such as /dev/shm. They do not include /tmp.
 *
 * @param mountPoints everything that is mounted in the container, which may be below the folders
 */
record PrivateFolders(List<Path> folders, Set<Path> mountPoints) {
  static final PrivateFolders NONE = new PrivateFolders(List.of(), Set.of());
  private static final Pattern NOT_FOR_RESULTS =
      Pattern.compile("/|/(tmp|proc|sys)(/.*)?|/dev(?!/shm$)(/.*)?");

  /** Finds the folders among a trial container's mounts, except those that come from the host. */
  static PrivateFolders among(List<MountLine> mounts, Predicate<Path> isFromHost) {
    return new PrivateFolders(
        mounts.stream()
            .filter(mount -> mount.isWritable() && mount.isDisposable())
            .map(MountLine::point)
            .filter(point -> !NOT_FOR_RESULTS.matcher(point.toString()).matches())
            .filter(isFromHost.negate())
            .distinct()
            .toList(),
        mounts.stream().map(MountLine::point).collect(Collectors.toSet()));
  }

  /** Returns the folders of a container that has these paths of the host too. */
  PrivateFolders beside(List<Path> mounted) {
    return new PrivateFolders(
        folders.stream().filter(folder -> mounted.stream().noneMatch(folder::startsWith)).toList(),
        Stream.concat(mountPoints.stream(), mounted.stream()).collect(Collectors.toSet()));
  }

  /** Returns the definitions with which start.sh lists the files in the folders. */
  List<String> shellFunctions() {
    Stream<String> below =
        mountPoints.stream()
            .filter(
                point -> !folders.contains(point) && folders.stream().anyMatch(point::startsWith))
            .map(point -> " || [ \"$1\" = " + quote(point) + " ]");
    Stream<String> calls = folders.stream().map(folder -> "; _list " + quote(folder));
    return List.of(
        below.collect(Collectors.joining("", "_is_mounted() { false", "; }")),
        calls.collect(Collectors.joining("", "_list_private() { :", "; }")));
  }

  private static String quote(Path path) {
    return SingleQuotes.quote(RawPath.name(path));
  }

  /** Returns those of the files that start.sh has listed at the end which may be results. */
  List<Path> results(List<Path> atStart, List<Path> atEnd, List<Path> modified) {
    Set<Path> unchanged = new HashSet<>(atStart);
    modified.forEach(unchanged::remove);
    return atEnd.stream()
        .filter(file -> !unchanged.contains(file))
        .filter(file ->
            folders.stream()
                .anyMatch(folder ->
                    file.startsWith(folder) && VisibleFiles.mayBeResult(folder.relativize(file))))
        .toList();
  }

  /** Returns the files of a running container, whose root folder is visible at this path. */
  List<Path> files(Path root) {
    UnaryOperator<Path> inside = file -> Path.of("/").resolve(root.relativize(file));
    return folders.stream()
        .map(folder -> root.resolve(Path.of("/").relativize(folder)))
        .flatMap(folder ->
            VisibleFiles.below(folder, file -> mountPoints.contains(inside.apply(file))).stream())
        .map(inside)
        .toList();
  }
}
