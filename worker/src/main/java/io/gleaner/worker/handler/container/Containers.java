package io.gleaner.worker.handler.container;

import io.gleaner.config.Endpoints;
import io.gleaner.config.PackagedFile;
import io.gleaner.container.Image;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.RawPath;
import io.gleaner.item.Bytes;
import io.gleaner.item.Columns;
import io.gleaner.process.ContainerControl;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.Spawner;
import io.gleaner.worker.resources.Allocation;
import io.gleaner.worker.scratch.LeftFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Creates the containers of one worker, with the files and variables that each needs. Thread-safe.
 */
public final class Containers {
  private static final AtomicLong NUMBERS = new AtomicLong();
  private static final Path VAR_TMP = Path.of("/var/tmp");

  /** The variables that a command gets from the worker although --env does not name them. */
  private static final Pattern INHERITED =
      Pattern.compile(
          "\\w+_NUM_THREADS|TZ|(?i:(https?|no)_proxy)|SLURM_(JOB_ID|CPUS_PER_TASK)|SLURMD_NODENAME");

  /** The variables by which a client finds its engine. The guard does not have them itself. */
  private static final Pattern FOR_ENGINE =
      Pattern.compile(
          "PATH|HOME|TMPDIR|SSH_AUTH_SOCK|(XDG|DBUS|DOCKER|PODMAN|CONTAINERS?|STORAGE)_\\w+");

  /** Limits the folders of earlier items that a stream handler's new container gets too. */
  private static final int MAX_REMEMBERED = 64;

  private final HandlerSettings settings;
  private final EngineLine engine;
  private final Container.Host host;
  private final Bytes shell;
  private final ItemFiles files;
  private final PrivateFolders privateFolders;
  private final List<Bytes> inherited;
  private final Path workingFolder = Path.of("").toAbsolutePath();
  private volatile List<Path> remembered = List.of();
  private volatile @Nullable LeftFiles leftFiles;
  private boolean hasWrittenControl;

  Containers(
      HandlerSettings settings,
      List<Bytes> command,
      EngineLine engine,
      boolean visible,
      String shell,
      PrivateFolders privateFolders) {
    this.privateFolders = privateFolders;
    this.settings = settings;
    this.engine = engine;
    this.shell = Bytes.utf8(shell);
    this.files = new ItemFiles(settings);
    Environment own =
        Environment.ofThisProcess()
            .filter(name -> !Endpoints.VARIABLES.contains(name) && !name.equals("GLEANER_WORKER"));
    this.host =
        new Container.Host(
            Spawner.forCommands(own, /* onlyOldCalls= */ false),
            new ContainerControl(engine.worker()),
            visible);
    Set<String> named =
        settings.setup().exported().stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .flatMap(name -> Stream.of(name, "BASH_FUNC_" + name + "%%"))
            .collect(Collectors.toSet());
    // A command that mentions the home folder means the real one.
    boolean usesHome = Mentions.ofHome(command, workingFolder);
    this.inherited =
        own.filter(
                name ->
                    named.contains(name)
                        || (usesHome && name.equals("HOME"))
                        || INHERITED.matcher(name).matches())
            .entries();
  }

  /** Returns the shell in the image that runs the user's scripts. */
  public Bytes shell() {
    return shell;
  }

  /** Reports the files that are removed with later containers. */
  public void reportTo(LeftFiles left) {
    leftFiles = left;
  }

  /** Returns an attempt's error for a failure of {@link #create}. */
  public static String cannotCreate(IOException error) {
    return "the files for its container cannot be written: " + DiskSpace.reason(error);
  }

  /**
   * Writes the files of a container for an attempt, or for the stream handler that begins with it.
   */
  public Container create(
      Assignment assignment,
      List<Bytes> words,
      List<Bytes> variables,
      @Nullable Bytes output,
      Allocation allocation)
      throws IOException {
    Mounts mounts = commonMounts(words);
    addFiles(assignment, mounts);
    if (output != null) {
      mounts.add(RawPath.of(output));
    }
    for (Bytes variable : variables) {
      String name = variable.latin1().split("=", 2)[0];
      if (!name.startsWith("GLEANER_")) {
        mounts.addMentioned(variable);
      }
    }
    if (settings.isStream()) {
      remembered.stream().limit(MAX_REMEMBERED).filter(Files::exists).forEach(mounts::add);
      remembered = mounts.paths();
    }
    Gpus gpus = Gpus.of(engine.image().engine(), allocation.variables(), Path.of("/dev"));
    return create(
        newFolder(),
        assignment.slot(),
        mounts,
        words,
        variables,
        gpus,
        host.visible() ? 0 : allocation.size().memoryBytes());
  }

  /** Writes the files of a container. The engine limits its memory unless that is 0. */
  Container create(
      Path folder,
      int slot,
      Mounts mounts,
      List<Bytes> words,
      List<Bytes> variables,
      Gpus gpus,
      long memoryBytes)
      throws IOException {
    Path home = Files.createDirectories(folder.resolve(ContainerFiles.HOME));
    PrivateFolders inside = privateFolders.beside(engine.targets(mounts));
    HostUser user = engine.user();
    List<Bytes> identity =
        Stream.of(
                "HOME=" + home,
                "USER=" + user.name(),
                "LOGNAME=" + user.name(),
                "PYTHONNOUSERSITE=1")
            .map(Bytes::utf8)
            .toList();
    List<Bytes> all =
        Stream.of(identity, inherited, variables, gpus.variables()).flatMap(List::stream).toList();
    Files.write(
        folder.resolve(StartScript.FILE),
        StartScript.of(folder, slot, settings, user.umask(), inside, words, all).array());
    if (engine.needsPasswd()) {
      Files.writeString(folder.resolve("passwd"), user.passwd(home));
    }
    engine.createTmp(folder);
    Files.createFile(folder.resolve(Container.ALLOWED));
    List<String> options = new ArrayList<>(gpus.options());
    if (memoryBytes > 0) {
      options.addAll(List.of("--memory=" + memoryBytes, "--memory-swap=" + memoryBytes));
    }
    return new Container(
        host,
        engine.name(folder),
        new ContainerFiles(folder, inside, settings.isStream(), leftFiles),
        mounts,
        engine.words(folder, mounts, options),
        memoryBytes > 0);
  }

  /** Returns the path for a new container's files. */
  Path newFolder() {
    return host.control().folder().resolve(Long.toString(NUMBERS.incrementAndGet()));
  }

  /** Returns whether a stream handler's running container has the files of a further item. */
  public boolean showsFiles(Container container, Assignment assignment) {
    Mounts needed = new Mounts(workingFolder);
    addFiles(assignment, needed);
    return needed.paths().stream().allMatch(container.mounts::covers);
  }

  /** Creates the worker's folder, and returns what a command needs whatever its item is. */
  Mounts commonMounts(List<Bytes> words) throws IOException {
    writeControl();
    Mounts mounts = new Mounts(workingFolder);
    mounts.add(workingFolder);
    mounts.add(host.control().workerFolder());
    // Files there are meant to last. On macOS, it is behind a link and not shared with the engine.
    if (Files.isDirectory(VAR_TMP) && VAR_TMP.toRealPath().equals(VAR_TMP)) {
      mounts.add(VAR_TMP);
    }
    words.forEach(mounts::addWithScripts);
    inherited.forEach(mounts::addMentioned);
    settings.send().files().stream()
        .map(Bytes::utf8)
        .filter(name -> Files.exists(RawPath.of(name)))
        .forEach(mounts::addInput);
    String handler = String.valueOf(settings.handler());
    if (PythonHandler.isPickled(handler)) {
      // The large arguments of calls are beside the function's folder.
      mounts.add(RawPath.of(Bytes.utf8(handler.split(":", 2)[1])).resolveSibling(""));
    }
    Optional<Bytes> source = PythonHandler.sourceOfHandler(handler).map(Bytes::utf8);
    source.ifPresent(mounts::addInput);
    source.ifPresent(mounts::addWithScripts);
    String workdir = settings.style().workdir();
    if (workdir != null) {
      mounts.add(
          Files.createDirectories(
              RawPath.of(
                  Bytes.utf8(
                      workdir
                          .replace(settings.style().item(), "{}")
                          .replaceFirst("[^/]*\\{.*", "")))));
    }
    return mounts;
  }

  private void addFiles(Assignment assignment, Mounts mounts) {
    Path checkpoint = assignment.checkpoint();
    if (checkpoint != null) {
      mounts.add(
          settings.isStream()
              ? RawPath.of(Bytes.utf8(settings.get(JobSettings.CHECKPOINT_DIR)))
              : checkpoint);
    }
    files.inputs(assignment.workItem()).forEach(mounts::addInput);
    if (!settings.stdin() && !PythonHandler.isPickled(settings.handler())) {
      valuesOf(assignment.item()).forEach(mounts::addMentioned);
    }
  }

  private List<Bytes> valuesOf(Bytes item) {
    return settings.columns() ? Columns.of(item).values() : List.of(item);
  }

  /** Writes control.sh, and does so again if a cleanup of /tmp has removed it. */
  private synchronized void writeControl() throws IOException {
    ContainerControl control = host.control();
    if (hasWrittenControl && Files.exists(control.script())) {
      return;
    }
    Files.createDirectories(
        control.folder(),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
    int owner =
        (Integer) Files.getAttribute(control.workerFolder(), "unix:uid", LinkOption.NOFOLLOW_LINKS);
    if (!Integer.toUnsignedString(owner).equals(engine.user().uid())) {
      throw new IOException(control.workerFolder() + " belongs to another user");
    }
    List<String> lines = new ArrayList<>();
    Environment.ofThisProcess()
        .filter(FOR_ENGINE.asMatchPredicate())
        .entries()
        .forEach(variable -> lines.add("export " + StartScript.quote(variable)));
    Image image = engine.image();
    lines.add(
        "engine="
            + (image.engine().usesFiles() ? "" : StartScript.quote(Bytes.utf8(image.program()))));
    lines.add("worker=" + engine.worker());
    lines.add("visible=" + (host.visible() ? "yes" : ""));
    lines.add(PackagedFile.text(Containers.class, "control.sh"));
    Files.write(control.script(), Bytes.latin1(String.join("\n", lines)).array());
    hasWrittenControl = true;
  }
}
