package io.gleaner.worker.scratch;

import io.gleaner.config.ScratchLayout;
import io.gleaner.platform.KernelFiles;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The folders of a worker that are thrown away when it ends.
 *
 * @param lasting what may be below them, and is not this worker's to lose
 * @param keep the folder in which an SSH host keeps left files, or null on any other machine
 */
public record ScratchFolders(
    Path working, List<Path> folders, Set<Path> lasting, @Nullable Path keep) {

  /** No scratch folders, for a worker whose working folder is not thrown away. */
  public static final ScratchFolders NONE =
      new ScratchFolders(Path.of(""), List.of(), Set.of(), null);

  /** Returns the scratch folders of this process, of which there are usually none. */
  public static ScratchFolders ofThisProcess() {
    Path working = Path.of("").toAbsolutePath();
    String keep = System.getProperty(ScratchLayout.LEFT_FILES_PROPERTY);
    if (keep != null) {
      // A command may write to ../results. The numbered folders there are those of the host's
      // workers.
      Path parent = working.resolveSibling("");
      Set<Path> ofWorkers =
          IntStream.rangeClosed(1, ScratchLayout.MAX_WORKERS)
              .mapToObj(number -> parent.resolve(Integer.toString(number)))
              .collect(Collectors.toSet());
      return new ScratchFolders(working, List.of(working, parent), ofWorkers, Path.of(keep));
    }
    // A container ends with its first process.
    return ProcessHandle.current().pid() != 1
        ? NONE
        : inContainer(
            working,
            Path.of(System.getenv().getOrDefault("HOME", "/")),
            MountLine.parseAll(KernelFiles.read(Path.of("/proc/self/mountinfo"))));
  }

  /** Returns the working folder and the home, unless they are on volumes that last. */
  static ScratchFolders inContainer(Path working, Path home, List<MountLine> mounts) {
    List<Path> folders =
        Stream.of(working, home)
            .distinct()
            .filter(folder -> folder.equals(working) || folder.getNameCount() > 0)
            .filter(folder ->
                mounts.stream()
                    .filter(mount -> folder.startsWith(mount.point()))
                    .max(Comparator.comparingInt(mount -> mount.point().getNameCount()))
                    .filter(MountLine::isWritable)
                    .filter(mount -> mount.point().getNameCount() == 0 || mount.isDisposable())
                    .isPresent())
            .toList();
    // The folders are among the skipped ones, so that one inside the other is not read twice.
    Stream<Path> skipped = Stream.concat(mounts.stream().map(MountLine::point), folders.stream());
    return new ScratchFolders(working, folders, skipped.collect(Collectors.toSet()), null);
  }

  /** Returns the name by which a command knows one of the files. */
  Path nameOf(Path file) {
    return keep != null || file.startsWith(working) ? working.relativize(file) : file;
  }
}
