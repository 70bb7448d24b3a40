package io.gleaner.coordinator.applied.process;

import io.gleaner.coordinator.applied.objects.Mount;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.platform.ShortProgram;
import io.gleaner.process.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * Runs a program in a Linux mount namespace of its own, with util-linux's unshare and mount. Each
 * helper execs the next, so the pid, the signals and the exit code are the program's own.
 *
 * <p>A user other than root may mount only as the root of a user namespace. A second user namespace
 * then gives the program back the user's own id, and takes away the right to undo the mounts.
 */
public final class MountNamespace {
  private static final String SCRIPT = PackagedFile.text(MountNamespace.class, "mount.sh");
  private static final long TRIAL_SECONDS = 5;

  private final List<String> enter;
  private final List<String> dropPrivileges;

  private MountNamespace(List<String> enter, List<String> dropPrivileges) {
    this.enter = enter;
    this.dropPrivileges = dropPrivileges;
  }

  /** Tries a mount, and returns empty if this machine does not allow the user to mount anything. */
  public static Optional<MountNamespace> find(Map<String, String> env) {
    try {
      Path self = Path.of("/proc/self");
      return find(
          env,
          (int) Files.getAttribute(self, "unix:uid"),
          (int) Files.getAttribute(self, "unix:gid"));
    } catch (IOException e) {
      return Optional.empty();
    }
  }

  /** Like {@link #find(Map)}, for programs that must run with the given user and group ids. */
  static Optional<MountNamespace> find(Map<String, String> env, int user, int group) {
    String unshare = Executables.onPath("unshare", env).map(Path::toString).orElse(null);
    String mount = Executables.onPath("mount", env).map(Path::toString).orElse(null);
    if (unshare == null || mount == null) {
      return Optional.empty();
    }
    // With slave propagation, the namespace still receives the machine's later mounts, such as
    // those of autofs.
    List<String> enter = new ArrayList<>(List.of(unshare, "--mount", "--propagation=slave"));
    List<String> dropPrivileges = List.of();
    // Root gets no user namespace, in which it would lose its access to other users' files.
    if (user != 0) {
      enter.add("--map-root-user");
      dropPrivileges =
          List.of(
              unshare,
              "--map-user=" + Integer.toUnsignedString(user),
              "--map-group=" + Integer.toUnsignedString(group),
              "--");
    }
    enter.addAll(List.of("/bin/sh", "-c", SCRIPT, "gleaner-mount", mount));
    return Optional.of(new MountNamespace(enter, dropPrivileges)).filter(MountNamespace::works);
  }

  /**
   * Returns the warning for a pod whose mounts cannot be made, because {@link #find} returned
   * empty.
   */
  public static String warningWithout(List<Mount> mounts) {
    StringBuilder text =
        new StringBuilder(
            "this machine does not let Gleaner give pods mounts of their own, which needs user namespaces and util-linux's unshare.");
    String shared = paths(mounts, Mount.Type.EMPTY_DIR);
    if (!shared.isEmpty()) {
      text.append(
          " All pods share the machine's %s, and can overwrite each other's files there. Each pod gets a folder of its own in $TMPDIR."
              .formatted(shared));
    }
    String writable = paths(mounts, Mount.Type.READ_ONLY);
    if (!writable.isEmpty()) {
      text.append(" Pods can write to %s, despite readOnly.".formatted(writable));
    }
    return text.toString();
  }

  private static String paths(List<Mount> mounts, Mount.Type type) {
    return mounts.stream()
        .filter(mount -> mount.type() == type)
        .map(Mount::path)
        .collect(Collectors.joining(" and "));
  }

  /** Returns the command line that performs these steps of mount.sh and then runs the program. */
  List<String> command(List<String> steps, Path workingDir, List<String> program) {
    List<String> command = new ArrayList<>(enter);
    command.add(workingDir.toString());
    command.addAll(steps);
    command.add("--");
    command.addAll(dropPrivileges);
    command.addAll(program);
    return command;
  }

  private boolean works() {
    List<String> steps = List.of("bind", "/tmp", "/tmp", "read-only", "/tmp");
    List<String> check = List.of("/bin/sh", "-c", "test ! -w /tmp");
    ProcessBuilder trial = new ProcessBuilder(command(steps, Path.of("/"), check));
    return ShortProgram.of(trial, Duration.ofSeconds(TRIAL_SECONDS)).run().succeeded();
  }
}
