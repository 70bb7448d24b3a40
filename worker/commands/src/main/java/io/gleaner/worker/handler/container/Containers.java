package io.gleaner.worker.handler.container;

import io.gleaner.command.Code;
import io.gleaner.command.CommandReading;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.RawPath;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.PickledItem;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.platform.RawArguments;
import io.gleaner.process.ContainerControl;
import io.gleaner.process.TemporaryFolder;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.ItemFiles;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.memory.WatchedAllocation;
import io.gleaner.worker.handler.posix.Environment;
import io.gleaner.worker.handler.posix.Spawner;
import io.gleaner.worker.scratch.LeftFiles;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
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

  private static final Set<Kind> FAILURES =
      Set.of(Kind.FAILED, Kind.FAILED_FOR_GOOD, Kind.FAILED_THE_JOB);

  /** Beyond this number of mounts, a container gets the folders that they have in common. */
  private static final int MANY_MOUNTS = 64;

  private final HandlerSettings settings;
  private final EngineLine engine;
  private final Container.Host host;
  private final ControlScript control;
  private final TrialFindings findings;
  private final HostGpus hostGpus;
  private final Notices notices;
  private final ItemFiles files;
  private final CommandPaths paths;
  private final List<Bytes> inherited;
  private final Path workingFolder = Path.of("").toAbsolutePath();
  private final TopLinks links = new TopLinks();
  private final ItemFolders itemFolders = new ItemFolders();
  private final AtomicBoolean hasExplainedHome = new AtomicBoolean();
  private volatile Optional<String> homeExplanation = Optional.empty();
  private volatile @Nullable LeftFiles leftFiles;
  private final AtomicBoolean mayExplainTmpdir = new AtomicBoolean();

  Containers(
      HandlerSettings settings,
      CommandReading reading,
      EngineLine engine,
      HostGpus hostGpus,
      TrialFindings findings,
      Notices notices) {
    this.hostGpus = hostGpus;
    this.findings = findings;
    this.notices = notices;
    this.settings = settings;
    this.engine = engine;
    this.paths = new CommandPaths(settings, reading, workingFolder);
    this.files = new ItemFiles(settings);
    Environment own =
        Environment.ofThisProcess()
            .filter(name -> !Endpoints.VARIABLES.contains(name) && !name.equals("GLEANER_WORKER"));
    this.host =
        new Container.Host(
            Spawner.forCommands(own, /* onlyOldCalls= */ false),
            new ContainerControl(engine.worker()),
            findings.visible());
    this.control = new ControlScript(engine, host);
    Set<String> named =
        settings.setup().exported().stream()
            .flatMap(list -> Stream.of(list.split(",", -1)))
            .flatMap(name -> Stream.of(name, "BASH_FUNC_" + name + "%%"))
            .collect(Collectors.toSet());
    mayExplainTmpdir.set(
        TemporaryFolder.chosen().isPresent()
            && !named.contains("TMPDIR")
            && reading.variables().contains("TMPDIR"));
    // A command that mentions the home folder means the real one.
    boolean usesHome = reading.certainCode().stream().anyMatch(Code::usesHome);
    this.inherited =
        own.filter(name ->
                named.contains(name)
                    || (usesHome && name.equals("HOME"))
                    || INHERITED.matcher(name).matches())
            .entries();
  }

  /** Returns the shell in the image that runs the user's scripts. */
  public Bytes shell() {
    return Bytes.utf8(findings.shell());
  }

  /** Returns false if the engine runs its containers in a virtual machine. */
  public boolean shareKernel() {
    return host.visible();
  }

  /** Reports the files that are removed with later containers. */
  public void reportTo(LeftFiles left) {
    leftFiles = left;
  }

  /** Says after the first failure why the command may have missed a file in HOME or TMPDIR. */
  public void observe(AttemptOutcome outcome) {
    if (FAILURES.contains(outcome.kind())) {
      homeExplanation
          .or(() -> findings.home().explainWriteError(outcome.errorTail()))
          .filter(_ -> !hasExplainedHome.getAndSet(true))
          .ifPresent(notices::say);
      if (mayExplainTmpdir.getAndSet(false)) {
        notices.say(
            "each container has an empty TMPDIR of its own. If the failed command needs a file in yours, add --env TMPDIR.");
      }
    }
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
      WatchedAllocation allocation)
      throws IOException {
    return create(newFolder(), assignment, words, variables, output, allocation);
  }

  /** Writes the files of a container into a {@link #newFolder} that its variables may name. */
  public Container create(
      Path folder,
      Assignment assignment,
      List<Bytes> words,
      List<Bytes> variables,
      @Nullable Bytes output,
      WatchedAllocation allocation)
      throws IOException {
    Mounts mounts = commonMounts();
    if (!settings.isStream()) {
      WorkItem item = assignment.workItem();
      paths.addOfItem(
          new ReplacementValues(item.body(), item.index(), assignment.slot(), output), mounts);
    }
    List<Path> ofItem =
        foldersOf(assignment).stream().filter(path -> !mounts.covers(path)).toList();
    (settings.isStream() ? itemFolders.with(ofItem) : ofItem).forEach(mounts::mount);
    if (output != null) {
      mounts.add(RawPath.of(output));
    }
    for (Bytes variable : variables) {
      String name = variable.latin1().split("=", 2)[0];
      if (!name.startsWith("GLEANER_")) {
        mounts.addMentioned(variable);
      }
    }

    return create(
        folder,
        assignment.slot(),
        mounts,
        words,
        variables,
        hostGpus.forItem(allocation.variables()),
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
    if (mounts.paths().size() > MANY_MOUNTS) {
      mounts.joinNeighbours();
    }
    PrivateFolders inside = findings.privateFolders().beside(engine.targets(mounts));
    findings.home().linkInto(home, mounts::covers);
    HostUser user = engine.user();
    List<Bytes> identity =
        new ArrayList<>(
            Stream.of("HOME=" + home, "USER=" + user.name(), "LOGNAME=" + user.name())
                .map(Bytes::utf8)
                .toList());
    identity.add(findings.home().pythonVariable(mounts::covers));
    if (TemporaryFolder.chosen().isPresent()) {
      identity.add(Bytes.utf8("TMPDIR=" + engine.tmpInside(folder, mounts)));
    }
    boolean isHomeGiven =
        Stream.concat(inherited.stream(), variables.stream())
            .anyMatch(it -> it.latin1().startsWith("HOME="));
    homeExplanation = findings.home().explanation(isHomeGiven, mounts::covers);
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

  /** Returns the path for a new container's files, which is the same inside the container. */
  public Path newFolder() {
    return host.control().folder().resolve(Long.toString(NUMBERS.incrementAndGet()));
  }

  /** Returns whether a stream handler's running container has the files of a further item. */
  public boolean showsFiles(Container container, Assignment assignment) {
    return foldersOf(assignment).stream().allMatch(container.mounts::covers);
  }

  /** Creates the worker's folder, and returns what a command needs whatever its item is. */
  Mounts commonMounts() throws IOException {
    control.write();
    Mounts mounts = new Mounts(workingFolder, links);
    mounts.add(workingFolder);
    mounts.addLinksIn(workingFolder);
    mounts.add(host.control().workerFolder());
    // Files there are meant to last. On macOS, it is behind a link and not shared with the engine.
    if (Files.isDirectory(VAR_TMP) && VAR_TMP.toRealPath().equals(VAR_TMP)) {
      mounts.add(VAR_TMP);
    }
    paths.addCommon(mounts);
    inherited.forEach(mounts::addMentioned);
    settings.send().files().stream()
        .map(Bytes::utf8)
        .filter(name -> Files.exists(RawPath.of(name)))
        .forEach(mounts::addInput);
    String handler = String.valueOf(settings.handler());
    if (PythonHandler.isPickled(handler)) {
      Path task = RawPath.of(Bytes.utf8(handler.split(":", 2)[1]));
      // The large arguments of calls are beside the function's folder.
      mounts.add(task.resolveSibling(""));
      Path named = task.resolve(PickledItem.PATHS);
      if (Files.exists(named)) {
        RawArguments.split(Files.readAllBytes(named)).forEach(mounts::addIncidental);
      }
    }
    PythonHandler.sourceOfHandler(handler).map(Bytes::utf8).ifPresent(mounts::addInput);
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

  private List<Path> foldersOf(Assignment assignment) {
    Mounts mounts = new Mounts(workingFolder, links);
    Path checkpoint = assignment.checkpoint();
    if (checkpoint != null) {
      mounts.add(
          settings.isStream()
              ? RawPath.of(Bytes.utf8(settings.get(JobSettings.CHECKPOINT_DIR)))
              : checkpoint);
    }
    files.inputs(assignment.workItem()).forEach(mounts::addInput);
    if (PythonHandler.isPickled(settings.handler())) {
      PickledItem.namedPaths(assignment.item()).forEach(mounts::addArgumentOfCall);
    } else if (!settings.stdin()) {
      paths.valuesOf(assignment.item()).forEach(mounts::addMentioned);
    }
    return mounts.paths();
  }
}
