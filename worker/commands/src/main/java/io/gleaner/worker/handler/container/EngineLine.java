package io.gleaner.worker.handler.container;

import io.gleaner.container.Engine;
import io.gleaner.container.Image;
import io.gleaner.disk.RawPath;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Writes the command line that starts a container. It has neither the item nor any of the user's
 * variables, which are in the container's {@link StartScript}.
 *
 * @param rootless whether the engine maps the container's root to the user
 * @param extra the values of {@code --container-arg}
 */
record EngineLine(Image image, HostUser user, boolean rootless, String worker, List<String> extra) {
  private static final Pattern MOUNT_TARGET =
      Pattern.compile("(?::|target=|dst=|destination=|^--(?:tmpfs|volume|bind)=(?!.*:/))(/[^:,]*)");

  private static final Path TMP = Path.of("/tmp");
  private static final Path SHM = Path.of("/dev/shm");

  /** Returns the name of the container with this folder. */
  String name(Path folder) {
    return "gleaner-" + worker + "-" + folder.getFileName();
  }

  /** Returns whether the engine leaves the user out of the container's /etc/passwd. */
  boolean needsPasswd() {
    return image.engine() == Engine.DOCKER
        && !rootless
        && !user.isRoot()
        && !isMountedByUser(Path.of("/etc/passwd"));
  }

  /**
   * Creates the container's own /tmp, with the parents of the user's mount points in it. The user
   * could not delete the folders that the engine would create there.
   */
  void createTmp(Path folder) throws IOException {
    Path tmp = Files.createDirectories(ownTmp(folder));
    for (Path target : targetsOfUser().filter(EngineLine::isBelowTmp).toList()) {
      Files.createDirectories(tmp.resolve(TMP.relativize(target)).resolveSibling(""));
    }
  }

  /** Returns the container's name for its own temporary folder. A short one suits sockets. */
  Path tmpInside(Path folder, Mounts mounts) {
    return mounts.covers(TMP) && !isMountedByUser(TMP) ? ownTmp(folder) : TMP;
  }

  /** Apptainer uses this folder of its {@code --workdir}. */
  private static Path ownTmp(Path folder) {
    return folder.resolve("tmp");
  }

  private static boolean isBelowTmp(Path path) {
    return path.startsWith(TMP) && !path.equals(TMP);
  }

  /**
   * Returns what to mount. A project in /tmp comes whole, because a file beside its mounted folders
   * would be written to the container's own /tmp, and be lost. Apptainer cannot mount a part of
   * /dev/shm.
   */
  List<Path> targets(Mounts mounts) {
    return mounts.paths().stream()
        .filter(path -> !isMountedByUser(path))
        .map(path -> isBelowTmp(path) ? TMP.resolve(path.getName(1)) : path)
        .map(path -> image.engine().usesFiles() && path.startsWith(SHM) ? SHM : path)
        .distinct()
        .toList();
  }

  /** Returns the line for the container with this folder, with further options for the engine. */
  List<String> words(Path folder, Mounts mounts, List<String> options) {
    boolean apptainer = image.engine().usesFiles();
    List<String> words = new ArrayList<>(List.of(image.program()));
    words.addAll(
        apptainer
            ? List.of(
                "--silent",
                "exec",
                "--containall",
                "--no-init",
                "--no-home",
                "--pwd=/",
                "--workdir=" + folder)
            : runOptions(folder));
    words.add("--env=GLEANER_WORKER=" + worker);
    words.add("--env=" + ContainerProcesses.MARKER + "=" + name(folder));
    if (!apptainer && !mounts.covers(TMP) && !isMountedByUser(TMP)) {
      words.add(bind(ownTmp(folder).toString(), TMP.toString()));
    }
    for (Path path : targets(mounts)) {
      String name = RawPath.name(path).text();
      // Apptainer skips a source in /dev that it has replaced, so this one gets another spelling.
      String source = path.equals(SHM) ? "/proc/self/root" + name + ":" : "";
      words.add(apptainer ? "--bind=" + source + name : bind(name, name));
    }
    words.addAll(options);
    words.addAll(extra);
    words.addAll(
        apptainer
            ? List.of(image.reference(), "/bin/sh")
            : List.of("--entrypoint=/bin/sh", image.reference()));
    words.add(folder.resolve(StartScript.FILE).toString());
    return words;
  }

  private List<String> runOptions(Path folder) {
    List<String> words =
        new ArrayList<>(
            List.of(
                "run",
                "--rm",
                "--interactive",
                // Otherwise a result that is written outside the mounts would vanish in silence.
                "--read-only",
                "--init=false",
                "--no-healthcheck",
                "--log-driver=none",
                "--security-opt=label=disable",
                "--name=" + name(folder),
                "--label=gleaner.worker=" + worker,
                "--label=gleaner.container=" + folder.getFileName()));
    if (!isGiven("--net|--network")) {
      words.add("--network=host");
    }
    if (!isGiven("--ipc|--shm-size")) {
      // This reserves nothing. The default of 64M is too little for PyTorch and joblib.
      words.add("--shm-size=1024g");
    }
    if (!isGiven("-u|--user|--userns")) {
      words.addAll(userOptions());
    }
    if (needsPasswd()) {
      words.add(bind(folder.resolve("passwd").toString(), "/etc/passwd"));
    }
    return words;
  }

  private List<String> userOptions() {
    String same = "--user=" + user.uid() + ":" + user.gid();
    if (!rootless) {
      return Stream.concat(
              Stream.of(same), user.groups().stream().map(group -> "--group-add=" + group))
          .toList();
    }
    if (image.engine() == Engine.DOCKER) {
      return List.of("--user=0:0");
    }
    // The annotation is what --group-add=keep-groups sets, but a remote Podman accepts it too.
    return List.of(same, "--userns=keep-id", "--annotation=run.oci.keep_original_groups=1");
  }

  private static String bind(String source, String target) {
    return "--mount=type=bind,source=" + source + ",target=" + target;
  }

  private boolean isGiven(String names) {
    return extra.stream().anyMatch(word -> word.split("=", 2)[0].matches(names));
  }

  /** The user's own mount wins, because it may be read-only or have another source. */
  boolean isMountedByUser(Path path) {
    return targetsOfUser().anyMatch(path::startsWith);
  }

  private Stream<Path> targetsOfUser() {
    return extra.stream()
        .flatMap(word -> MOUNT_TARGET.matcher(word).results())
        .map(target -> Path.of(target.group(1)).normalize());
  }
}
