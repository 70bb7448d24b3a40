package io.gleaner.coordinator.applied.process;

import io.gleaner.coordinator.applied.objects.Mount;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.process.Executables;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Gives a worker's program its emptyDirs and read-only paths. Where the machine allows no mounts,
 * the program gets only a TMPDIR of its own. This class is thread-safe.
 */
final class PodIsolation {
  private static final String TMPDIR = "TMPDIR";

  private final Supplier<Optional<MountNamespace>> trial;
  private boolean tried;
  private @Nullable MountNamespace namespace;

  /** Creates an instance that calls {@code trial} only when the first program needs a mount. */
  PodIsolation(Supplier<Optional<MountNamespace>> trial) {
    this.trial = trial;
  }

  /**
   * The command line that runs a program with its mounts.
   *
   * @param warning names the mounts that could not be made
   */
  record Launch(List<String> command, Optional<String> warning) {}

  /** Creates the program's folders, and points TMPDIR in its environment at the first emptyDir. */
  Launch prepare(Program program, EmptyDirs emptyDirs, Map<String, String> environment)
      throws IOException {
    if (program.mounts().stream().noneMatch(Mount::needsIsolation)) {
      return new Launch(program.command(), Optional.empty());
    }
    MountNamespace available = namespace();
    Optional<String> temp = temporaryDirectory(program);
    if (temp.isPresent()) {
      Path path = Path.of(temp.get());
      environment.put(TMPDIR, (available == null ? emptyDirs.create(path) : path).toString());
    }
    if (available == null) {
      return new Launch(
          program.command(), Optional.of(MountNamespace.warningWithout(program.mounts())));
    }
    Path workingDir = Path.of(Objects.toString(program.workingDir(), "")).toAbsolutePath();
    List<Mount> mounts = new ArrayList<>(program.mounts());
    // In a cluster these paths would be part of the image, so an emptyDir must not hide them.
    Stream.of(
            workingDir.toString(),
            System.getProperty("java.home"),
            environment.get(Executables.HOME_VARIABLE))
        .filter(Objects::nonNull)
        .forEach(path -> mounts.add(new Mount(path, Mount.Type.VISIBLE)));
    List<String> steps = MountPlan.steps(mounts, emptyDirs);
    return new Launch(available.command(steps, workingDir, program.command()), Optional.empty());
  }

  /**
   * Returns the emptyDir that TMPDIR should point to, or empty if there is none or the container
   * sets TMPDIR to another path.
   */
  private static Optional<String> temporaryDirectory(Program program) {
    String chosen = program.env().get(TMPDIR);
    return program.mounts().stream()
        .filter(mount -> mount.type() == Mount.Type.EMPTY_DIR)
        .map(Mount::path)
        .filter(path -> chosen == null ? !path.equals("/dev/shm") : path.equals(chosen))
        .min(Comparator.naturalOrder());
  }

  private synchronized @Nullable MountNamespace namespace() {
    if (!tried) {
      namespace = trial.get().orElse(null);
      tried = true;
    }
    return namespace;
  }
}
