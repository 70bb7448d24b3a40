package io.gleaner.worker.handler.container;

import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.platform.KernelFiles;
import io.gleaner.platform.RawArguments;
import io.gleaner.worker.scratch.LeftFiles;
import io.gleaner.worker.scratch.Place;
import io.gleaner.worker.scratch.VisibleFiles;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Finds the files that are about to be removed with one container.
 *
 * @param folder the folder that the container shares with its worker
 * @param isStream whether the container serves many items. A command that leaves a file in its home
 *     fails instead.
 * @param left who is told, or null for a trial container
 */
record ContainerFiles(
    Path folder, PrivateFolders inside, boolean isStream, @Nullable LeftFiles left) {
  static final String HOME = "home";

  /** Looks into a container that waits for an item, and whose first process may be visible. */
  void look(Supplier<Optional<ProcessHandle>> first) {
    if (left != null) {
      left.lookInto(() ->
          Stream.concat(
                  inHome().stream().map(file -> Map.entry(Place.CONTAINER_HOME, file)),
                  first.get().stream()
                      .flatMap(process -> inPrivateFolders(process).stream())
                      .map(file -> Map.entry(Place.CONTAINER, file)))
              .toList());
    }
  }

  /** Counts the files of a container that has ended. */
  void count() {
    if (left != null) {
      left.lost(Place.CONTAINER_HOME, isStream ? inHome() : List.of());
      left.lost(
          Place.CONTAINER,
          inside.results(listed("at-start"), listed("at-end"), listed("modified")));
    }
  }

  private List<Path> inHome() {
    Path home = folder.resolve(HOME);
    return VisibleFiles.below(home, file -> false).stream()
        .map(file -> Path.of("~").resolve(home.relativize(file)))
        .toList();
  }

  private List<Path> inPrivateFolders(ProcessHandle first) {
    return inside.results(
        listed("at-start"), inside.files(Path.of("/proc/" + first.pid() + "/root")), List.of());
  }

  private List<Path> listed(String name) {
    byte[] list = Bytes.latin1(KernelFiles.read(folder.resolve(name))).array();
    return RawArguments.split(list).stream().map(RawPath::of).toList();
  }
}
