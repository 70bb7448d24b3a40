package io.gleaner.worker.handler.container;

import io.gleaner.command.CommandReading;
import io.gleaner.container.Engine;
import io.gleaner.container.Image;
import io.gleaner.container.Images;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.ExitCause;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.HostException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.platform.KernelFiles;
import io.gleaner.platform.ThisHost;
import io.gleaner.prepare.Preparation;
import io.gleaner.process.UserShell;
import io.gleaner.report.WorkerLine;
import io.gleaner.resources.ItemResources;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.worker.scratch.MountLine;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Starts one container before a worker takes items. That shows whether the engine works, whether
 * the image has the program, and whether the worker can see the processes inside.
 */
public final class ContainerTrial {
  private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);

  /**
   * Prints the best shell, and then what keeps the program from starting, if anything does. It
   * records its mounts and the image's home, and waits until it has been looked at.
   */
  private static final String SCRIPT =
      """
      home=$2 user=$3
      command -v bash || echo /bin/sh
      if ! file=$(command -v "$0"); then
        echo missing
      elif [ -f "$file" ] && [ -r "$file" ] && read -r line <"$file"; then
        case $line in
          '#!'*"$(printf '\\r')") echo crlf ;;
          '#!'*) set -- "$1" ${line#??} && [ -x "${2:-/}" ] || echo "needs $2" ;;
        esac
      fi
      while read -r line; do printf '%s\\n' "$line"; done </proc/self/mountinfo >"$1/mounts"
      (list_homes "$home" "$user") >"$1/homes"
      while [ -e "$1/started" ]; do sleep 0.02 || sleep 1; done
      """;

  private final HandlerSettings settings;
  private final CommandReading reading;
  private final String worker;
  private final PrintStream err;
  private final Preparation preparation;

  /** The command's program, or {@code :} if only a shell or an item can tell. */
  private final Bytes program;

  private ContainerTrial(
      HandlerSettings settings, List<Bytes> command, String worker, PrintStream err) {
    this.settings = settings;
    this.reading = CommandReading.of(settings, command, System.getenv());
    this.worker = worker;
    this.err = err;
    this.preparation = new Preparation(System.getenv(), this::say);
    String first = command.get(0).text();
    boolean known =
        !settings.style().startsShell()
            && first.matches("[\\w./+-]+")
            && !first.contains(settings.style().item())
            && !UserShell.isExportedFunction(first, System.getenv())
            && settings.get(JobSettings.ENV).stream().noneMatch(it -> it.startsWith("PATH="));
    this.program = Bytes.utf8(known ? first : ":");
  }

  /**
   * Pulls the image if necessary, and chooses an engine. Throws a configuration error if none
   * works.
   */
  public static Containers prepare(
      HandlerSettings settings, List<Bytes> command, String worker, PrintStream err) {
    ContainerTrial trial = new ContainerTrial(settings, command, worker, err);
    return new Images(settings, System.getenv(), trial.preparation).firstThatWorks(trial::tryImage);
  }

  private Containers tryImage(Image image) {
    HostUser user = HostUser.ask(preparation);
    EngineLine engine =
        new EngineLine(
            image, user, isRootless(image, user), worker, settings.get(JobSettings.CONTAINER_ARG));
    HostGpus gpus =
        HostGpus.of(image.engine(), settings.resources(), System.getenv(), Path.of("/dev"));
    Gpus tried = gpus.forTrial();
    Container container =
        create(
            new Containers(
                settings,
                reading,
                engine,
                gpus,
                TrialFindings.before(image.engine()),
                Notices.to(this::say)),
            ImageHome.declaredBy(image, preparation),
            tried);
    CompletableFuture<Boolean> seen = new CompletableFuture<>();
    DaemonThreads.start("container-trial", () -> look(container, seen));
    String name = settings.get(JobSettings.CONTAINER);
    List<String> answer;
    List<MountLine> mounts;
    Bytes homes;
    try {
      answer =
          preparation
              .ask(
                  "starting /bin/sh in %s with %s%s"
                      .formatted(
                          name,
                          image.engine().command(),
                          tried.options().isEmpty() ? "" : " and a GPU"),
                  new ProcessBuilder(container.line))
              .lines()
              .toList();
      mounts = MountLine.parseAll(KernelFiles.read(container.folder.resolve("mounts")));
      homes = Bytes.latin1(KernelFiles.read(container.folder.resolve("homes")));
    } finally {
      seen.complete(false);
      container.remove();
    }
    boolean visible = seen.join();
    if (answer.isEmpty() || (!visible && image.engine().usesFiles())) {
      throw Preparation.failure(
          "%s has not started a container that Gleaner can stop"
              .formatted(image.engine().command()));
    }
    // The image's own scripts may have printed something first.
    String last = answer.getLast();
    if (last.equals("missing")) {
      throw missingProgram(name);
    }
    GleanerException.refuseIf(
        last.equals("crlf"),
        "the script %s has Windows line endings. Convert it with dos2unix."
            .formatted(program.text()));
    GleanerException.refuseIf(
        last.startsWith("needs "),
        "the script %s %s, which is not in the image %s. Change its first line, or use another image."
            .formatted(program.text(), last, name));
    if (!visible
        && (settings.resources().memoryBytes() > 0
            || settings.resources().varies(ItemResources.Resource.MEMORY))) {
      say(
          "the processes in containers are hidden from this system, so their memory is not measured, and %s is asked to limit it."
              .formatted(image.engine().command()));
    }
    err.println(new WorkerLine.Image(ThisHost.name(), image.digest()).line());
    return new Containers(
        settings,
        reading,
        engine,
        gpus,
        new TrialFindings(
            visible,
            last,
            PrivateFolders.among(
                mounts, point -> container.mounts.covers(point) || engine.isMountedByUser(point)),
            ImageHome.parse(homes, container.mounts::touches)),
        Notices.to(this::say));
  }

  private HostException missingProgram(String image) {
    String name = program.text();
    if (name.contains("/") && !name.startsWith("/")) {
      return new HostException(
          ExitCause.MISSING_FILE, "the command %s does not exist".formatted(name));
    }
    return new HostException(
        ExitCause.MISSING_PROGRAM,
        "there is no command %s in the image %s. %s"
            .formatted(
                name,
                image,
                settings.isPython()
                    ? "Name the image's Python as the interpreter, or use an image that has one."
                    : "The image's entry point is not run: if it sets up the PATH, put it before the command."));
  }

  private Container create(Containers containers, List<Bytes> homeAndUser, Gpus gpus) {
    try {
      Mounts mounts = containers.commonMounts();
      Path here = Path.of("").toAbsolutePath();
      GleanerException.refuseIf(
          !mounts.covers(here),
          "--container cannot be used in %s, which would hide the image's own files. Run in another folder."
              .formatted(here));
      Path folder = containers.newFolder();
      return containers.create(
          folder,
          /* slot= */ 1,
          mounts,
          List.of(
              Bytes.utf8("/bin/sh"),
              Bytes.utf8("-c"),
              Bytes.utf8(ImageHome.SCRIPT + SCRIPT),
              program,
              RawPath.name(folder),
              homeAndUser.get(0),
              homeAndUser.get(1)),
          List.of(),
          gpus,
          0);
    } catch (IOException e) {
      throw Preparation.failure(Containers.cannotCreate(e));
    }
  }

  private static void look(Container container, CompletableFuture<Boolean> seen) {
    while (!seen.isDone() && !container.hasStarted()) {
      LockSupport.parkNanos(POLL_NANOS);
    }
    seen.complete(container.firstProcess().isPresent());
    container.own().child("started").deleteQuietly();
  }

  private boolean isRootless(Image image, HostUser user) {
    return !user.isRoot()
        && (image.engine() != Engine.DOCKER
            || preparation
                .ask(
                    "asking docker for its settings",
                    new ProcessBuilder(image.program(), "info", "--format={{.SecurityOptions}}"))
                .contains("rootless"));
  }

  private void say(String sentence) {
    err.println("gleaner worker: " + sentence);
  }
}
