package io.gleaner.coordinator.applied.process;

import io.gleaner.coordinator.applied.objects.ProgramRunner;
import io.gleaner.coordinator.applied.objects.ProgramRunner.Program;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.disk.DraftFile;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.notation.JobName;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.process.Executables;
import io.gleaner.process.LeftoverProcesses;
import io.gleaner.process.OwnSession;
import io.gleaner.process.ProcessStat;
import io.gleaner.statefolder.StateFolder;
import java.io.File;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;

/**
 * Runs each program under a small shell script (watch.sh), which has its own session and writes the
 * program's exit code to a file. The script claims each run by creating a hard link, which can
 * succeed only once. So neither two coordinators nor a restarted one can run a program twice.
 */
public final class ProcessRunner implements ProgramRunner {
  /**
   * The environment variable that marks all the processes of one worker's program. It is not
   * GLEANER_WORKER, because a worker's guard kills the processes that have that variable, and must
   * spare the supervising shell.
   */
  private static final String MARKER_VARIABLE = "GLEANER_PROGRAM";

  /** The exit code of a process that SIGTERM ended (128 + 15). */
  private static final int TERMINATED = 143;

  /** The start token on a machine without /proc, where the pid alone must identify a process. */
  private static final String NO_TOKEN = "-";

  /** A claim (pid and start token) that matches no real process. */
  private static final String NO_PROCESS = "0 0";

  private static final String SCRIPT = PackagedFile.text(ProcessRunner.class, "watch.sh");

  private final Path folder;
  private final Map<String, String> env;
  private final Clock clock;
  private final PodIsolation isolation;
  private final Map<String, Process> tied = new ConcurrentHashMap<>();

  /**
   * Creates a runner that keeps its workers' files in {@code folder}. All coordinators on this
   * machine must use the same folder.
   */
  public ProcessRunner(Path folder, Map<String, String> env, Clock clock) {
    this(folder, env, clock, new PodIsolation(() -> MountNamespace.find(env)));
  }

  ProcessRunner(Path folder, Map<String, String> env, Clock clock, PodIsolation isolation) {
    this.isolation = isolation;
    this.folder = folder;
    this.env = Map.copyOf(env);
    this.clock = clock;
  }

  @Override
  public Optional<String> start(WorkerRecord worker, Program program) {
    if (read(worker, "claim").isPresent()) {
      return Optional.empty();
    }
    List<String> command = new ArrayList<>(OwnSession.prefix(env));
    command.addAll(
        CallerEnvironment.withCallerLimits(env, List.of("/bin/sh", "-c", SCRIPT, "gleaner-watch")));
    command.addAll(List.of(folder(worker).toString(), String.valueOf(worker.restarts())));
    String workingDir = program.workingDir();
    ProcessBuilder builder =
        new ProcessBuilder()
            .directory(workingDir == null ? null : new File(workingDir))
            .redirectInput(program.tied() ? Redirect.PIPE : Redirect.from(new File("/dev/null")))
            .redirectOutput(Redirect.appendTo(new File(logFile(worker.uid()))))
            // Keep the shell's own messages, such as "Killed", out of the program's log.
            .redirectError(Redirect.DISCARD);
    environment(builder.environment(), worker, program);
    try {
      Files.createDirectories(folder(worker));
      PodIsolation.Launch launch =
          isolation.prepare(program, new EmptyDirs(worker.uid()), builder.environment());
      command.addAll(launch.command());
      Process process = builder.command(command).start();
      if (program.tied()) {
        // Hold on to the process, so that its standard input stays open until this JVM exits.
        tied.put(worker.uid(), process);
      }
      return launch.warning();
    } catch (IOException e) {
      throw GleanerException.unreachable(
          "The worker %s could not be started: %s".formatted(worker.name(), e.getMessage()), e);
    }
  }

  private void environment(Map<String, String> child, WorkerRecord worker, Program program) {
    child.clear();
    child.putAll(env);
    CallerEnvironment.restore(child);
    // These variables contain the servers' passwords, which a container must not see.
    child.keySet().removeAll(Endpoints.VARIABLES);
    String home = env.get(Executables.HOME_VARIABLE);
    if (home != null) {
      // Put gleaner on the PATH, as it is in an image, even if the user started it by its full
      // path.
      child.merge("PATH", home + "/bin", (path, own) -> path + ":" + own);
    }
    Integer index = worker.place().index();
    if (index != null) {
      child.put("JOB_COMPLETION_INDEX", String.valueOf(index));
    }
    // In Kubernetes, a pod's host name is the pod's name.
    child.put("HOSTNAME", worker.name());
    child.putAll(program.env());
    child.put(MARKER_VARIABLE, worker.uid());
  }

  @Override
  public Optional<ProgramRun> look(WorkerRecord worker) {
    RunFile claim = read(worker, "claim").orElse(null);
    if (claim == null) {
      return Optional.empty();
    }
    String[] words = (claim.text().isEmpty() ? NO_PROCESS : claim.text()).split(" ", 2);
    ProgramRun run = new ProgramRun(Long.parseLong(words[0]), words[1], claim.at(), null, null);
    // Check the shell before reading the exit file. In the other order, the shell could write the
    // file and exit between the two checks, and the run would seem lost.
    boolean shellAlive = shellAlive(run);
    RunFile exit = read(worker, "exit").filter(RunFile::hasContent).orElse(null);
    // As in a container, processes that the program left behind are killed. The program counts as
    // running until they are gone, so this method never blocks on one that cannot be killed.
    if ((exit == null && shellAlive)
        || LeftoverProcesses.killOnce(MARKER_VARIABLE, worker.uid()) > 0) {
      return Optional.of(run);
    }
    tied.remove(worker.uid());
    return Optional.of(
        exit == null
            ? run.ended(clock.instant(), null)
            : run.ended(exit.at(), Integer.parseInt(exit.text())));
  }

  @Override
  public boolean stop(WorkerRecord worker) {
    Optional<ProgramRun> run = look(worker);
    if (run.isEmpty()) {
      return preventStart(worker);
    }
    return run.get().finishedAt() != null
        || read(worker, "started")
            .filter(RunFile::hasContent)
            .flatMap(runFile -> ProcessHandle.of(Long.parseLong(runFile.text())))
            .map(ProcessHandle::destroy)
            .orElse(false);
  }

  @Override
  public void kill(WorkerRecord worker) {
    // Kill by process tree first, because a program may have removed the marker from its
    // environment.
    look(worker)
        .filter(run -> run.finishedAt() == null && shellAlive(run))
        .flatMap(run -> ProcessHandle.of(run.pid()))
        .ifPresent(shell ->
            Stream.concat(Stream.of(shell), shell.descendants())
                .forEach(ProcessHandle::destroyForcibly));
    // This also kills the supervising shell, which has the same marker as the program.
    LeftoverProcesses.killOnce(MARKER_VARIABLE, worker.uid());
  }

  @Override
  public void unmount(WorkerRecord worker) {
    try {
      new EmptyDirs(worker.uid()).remove();
    } catch (IOException e) {
      // No process can be started now. The deletion is tried again in forget().
    }
  }

  @Override
  public void forget(WorkerRecord worker) {
    unmount(worker);
    new StateFolder(new JobName("workers"), folder(worker)).remove();
  }

  @Override
  public String logFile(String workerUid) {
    return folder.resolve(workerUid).resolve("log").toString();
  }

  /**
   * Returns true if the run's shell is still alive. A later process that reuses its pid does not
   * count.
   */
  private static boolean shellAlive(ProgramRun run) {
    if (run.startToken().equals(NO_TOKEN)) {
      return ProcessHandle.of(run.pid()).map(ProcessHandle::isAlive).orElse(false);
    }
    return ProcessStat.of(run.pid())
        .filter(it -> !it.ended() && it.startTime().equals(run.startToken()))
        .isPresent();
  }

  /** Returns the folder with a worker's log and the files that watch.sh writes for each run. */
  private Path folder(WorkerRecord worker) {
    return folder.resolve(worker.uid());
  }

  private Path file(WorkerRecord worker, String what) {
    return folder(worker).resolve(worker.restarts() + "." + what);
  }

  /**
   * Prevents a run from starting, by claiming it and recording it as ended by SIGTERM. Returns
   * false if the run was already claimed.
   */
  private boolean preventStart(WorkerRecord worker) {
    try {
      Files.createDirectories(folder(worker));
      Path draft = Files.writeString(file(worker, "claim.instead"), NO_PROCESS + "\n");
      Files.createLink(file(worker, "claim"), draft);
      try (DraftFile exit = DraftFile.beside(file(worker, "exit"))) {
        exit.commit(TERMINATED + "\n");
      }
      return true;
    } catch (FileAlreadyExistsException e) {
      return false;
    } catch (IOException e) {
      throw failed(worker, "written to", e);
    }
  }

  /** The one-line content of a file that watch.sh wrote, and its modification time. */
  private record RunFile(String text, Instant at) {
    /** Returns false if the file is empty, which a power failure or a full disk can cause. */
    boolean hasContent() {
      return !text.isEmpty();
    }
  }

  /**
   * Reads one file of the current run, or returns empty if it does not exist. {@code what} is
   * {@code claim} (the supervising shell's pid and start token), {@code started} (the program's
   * pid) or {@code exit} (its exit code).
   */
  private Optional<RunFile> read(WorkerRecord worker, String what) {
    Path file = file(worker, what);
    try {
      Instant at = Files.getLastModifiedTime(file).toInstant().truncatedTo(ChronoUnit.MILLIS);
      return Optional.of(new RunFile(Files.readString(file).strip(), at));
    } catch (NoSuchFileException e) {
      return Optional.empty();
    } catch (IOException e) {
      throw failed(worker, "read", e);
    }
  }

  /**
   * Creates the error for an inaccessible worker folder. It is permanent, because a transient error
   * would be mistaken for an outage of the store and would hold up all other Jobs.
   */
  private GleanerException failed(WorkerRecord worker, String what, IOException e) {
    return GleanerException.permanent(
        "A worker's folder cannot be %s (%s): %s".formatted(what, folder(worker), e), e);
  }
}
