package io.gleaner.coordinator.backend.slurm.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.slurm.command.DeathCheck;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.endpoint.Authority;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.PackagedFile;
import io.gleaner.ledger.redis.UriFile;
import io.gleaner.platform.RawArguments;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The private folder that a run shares with its allocations. A run that adopts them takes the
 * folder over. {@code allocation.sh} describes its files.
 *
 * @param state the Job's state folder, in which a note tells later processes where this folder is
 * @param followsUnfinishedRun whether an earlier run may have left allocations behind
 */
public record RunFolder(StateFolder state, StateFolder files, boolean followsUnfinishedRun) {
  private static final Logger LOG = LoggerFactory.getLogger(RunFolder.class);
  private static final String SCRIPT = "allocation.sh";
  private static final String NOTE_PREFIX = StateEntry.SLURM_RUN.prefix();
  private static final String WORK = "work";
  private static final String REQUEST = ".request";
  private static final String TIMES = ".times";
  private static final String HANDOVER = "handover";

  /** The folders that each machine of a cluster usually has for itself. */
  private static final List<String> LOCAL_FOLDERS = List.of("/tmp", "/run", "/dev/shm");

  /**
   * Returns the folder of the allocations that an earlier run has left for the same work, or else a
   * new one. Folders without workers are removed, because they hold old secrets.
   *
   * @param work identifies what the workers do
   */
  public static RunFolder open(
      OpenJob job, String work, @Nullable Path chosen, Map<String, String> env) {
    StateFolder state = job.files().folder();
    StateFolder parent = new StateFolder(job.name(), location(job, chosen, env));
    boolean existed = parent.exists();
    for (RunFolder earlier : notedIn(state)) {
      if (earlier.workers().isEmpty()) {
        earlier.close(/* clean= */ false);
      } else if (earlier.isFor(work)) {
        return earlier;
      }
    }
    if (notedIn(state).isEmpty()) {
      parent.remove();
    }
    String token = newToken();
    StateFolder files = new StateFolder(job.name(), parent.create().createFolder(token));
    writeScripts(files);
    files.write(WORK, work);
    state.write(NOTE_PREFIX + token, files.path().toString());
    return new RunFolder(state, files, existed);
  }

  private static void writeScripts(StateFolder files) {
    for (String name : List.of(SCRIPT, "time-left.sh")) {
      files.write(name, PackagedFile.text(RunFolder.class, name));
    }
    StateFolder programs = new StateFolder(files.job(), files.createFolder("bin"));
    writeProgram(programs, "srun", "srun.sh");
    writeProgram(programs, "gleaner-task-prolog", "task-prolog.sh");
  }

  private static void writeProgram(StateFolder programs, String name, String resource) {
    programs.write(name, PackagedFile.text(RunFolder.class, resource));
    if (!programs.file(name).toFile().setExecutable(true)) {
      LOG.debug("{} cannot be made executable", programs.file(name));
    }
  }

  /** Returns a random word that tells one run from the Job's others. */
  public static String newToken() {
    return UUID.randomUUID().toString().substring(0, 8);
  }

  /** Returns the folders that the Job's runs have not removed. */
  public static List<RunFolder> notedIn(StateFolder state) {
    List<RunFolder> folders = new ArrayList<>();
    for (String name : names(state).filter(it -> it.startsWith(NOTE_PREFIX)).toList()) {
      String path = state.note(name).orElse("");
      // A damaged note must not lead to the removal of some other folder.
      if (path.endsWith("/" + name.substring(NOTE_PREFIX.length()))) {
        folders.add(new RunFolder(state, new StateFolder(state.job(), Path.of(path)), true));
      }
    }
    return folders;
  }

  private static Stream<String> names(StateFolder folder) {
    return Stream.ofNullable(folder.path().toFile().list()).flatMap(Stream::of).sorted();
  }

  /** Returns the folder that holds the folders of all runs of the Job. */
  public StateFolder parent() {
    return new StateFolder(files.job(), Objects.requireNonNull(files.path().getParent()));
  }

  /** Returns true if a run that does this work may adopt the folder's workers. */
  public boolean isFor(String work) {
    return files.note(WORK).filter(work::equals).isPresent();
  }

  /** Keeps any later run from adopting the folder's workers. */
  public void retire() {
    files.delete(WORK);
  }

  private static Path location(OpenJob job, @Nullable Path chosen, Map<String, String> env) {
    String name = "gleaner-%s-%08x".formatted(job.name(), job.uid().hashCode());
    if (chosen != null) {
      return chosen.toAbsolutePath().normalize().resolve(name);
    }
    Path state = job.files().folder().path().normalize();
    String home = env.getOrDefault("HOME", "");
    boolean isLocal = LOCAL_FOLDERS.stream().anyMatch(state::startsWith);
    return isLocal && home.startsWith("/") && !state.startsWith(home)
        ? Path.of(home, ".local/state/gleaner/slurm", name).normalize()
        : state.resolve("slurm");
  }

  /** Writes how workers reach their servers. */
  public void writeServers(Endpoints servers) {
    files.write("broker", servers.broker().toString());
    files.write("ledger", servers.ledger().toString());
  }

  /** Writes how workers reach the run's gateway. Adopted workers read that when they reconnect. */
  public void writeGateway(URI uri, List<Authority.Host> addresses) {
    files.write("ledger", new UriFile(files.file("ledger")).attachTo(uri).toString());
    files.write(
        "addresses",
        addresses.stream()
            .map(it -> it.name() + " " + it.port() + "\n")
            .collect(Collectors.joining()));
  }

  /** Makes workers leave this long before their Slurm job's time limit. */
  public void writeMargin(Duration margin) {
    files.write("margin", Long.toString(margin.toSeconds()));
  }

  /** Tells the allocations to wait for the run's batch job, at most until this time. */
  public void announceHandover(String slurmJob, Instant until) {
    overwrite(HANDOVER, (slurmJob + " " + until.getEpochSecond() + "\n").getBytes(UTF_8));
  }

  /** Tells the allocations that their run is there, and stays. */
  public void endHandover() {
    overwrite(HANDOVER, new byte[0]);
  }

  /** Writes the command for each item, and returns its file, or null for a Java handler. */
  public @Nullable Path writeItemCommand(List<Bytes> words) {
    if (words.isEmpty()) {
      return null;
    }
    // Adopted workers have the same command, and one of them may be reading it.
    return workers().isEmpty() ? writeWords("command", words) : files.file("command");
  }

  /** Writes the files of a worker that runs this command line in this folder. */
  public void writeWorker(
      String worker, WorkerRequest request, Path workingFolder, List<String> command) {
    // NFS remembers for a while that a file is missing, so those that nodes write are created here.
    Stream.of(".status", ".message", ".log", ".job", TIMES)
        .forEach(suffix -> files.write(worker + suffix, ""));
    writeWords(
        worker + ".command",
        Stream.concat(Stream.of(workingFolder.toString()), command.stream())
            .map(Bytes::utf8)
            .toList());
    files.write(worker + REQUEST, request.text());
  }

  /** Gives a worker environment variables, which Slurm does not get to see. */
  public void writeVariables(String worker, Map<String, String> variables) {
    if (!variables.isEmpty()) {
      List<Bytes> words = new ArrayList<>();
      variables.forEach((name, value) -> words.add(Bytes.utf8(name + "=" + value)));
      writeWords(worker + ".variables", words);
    }
  }

  /** Keeps a worker from using GPUs that it can see on its node, but has not been allocated. */
  public void hideGpusFrom(String worker) {
    files.write(worker + ".no-gpus", "");
  }

  /** Returns the workers that are not known to have ended. */
  public List<String> workers() {
    return names(files)
        .filter(name -> name.endsWith(REQUEST))
        .map(name -> name.replace(REQUEST, ""))
        .toList();
  }

  public Optional<WorkerRequest> requestOf(String worker) {
    return files.note(worker + REQUEST).flatMap(WorkerRequest::parse);
  }

  public void writeJob(String worker, String id) {
    files.write(worker + ".job", id);
  }

  /** Returns the id of the worker's batch job, if it has one. */
  public Optional<String> jobOf(String worker) {
    return files.note(worker + ".job").filter(id -> id.matches("[0-9]+"));
  }

  /** Notes the times of a worker's Slurm job. A change makes the worker ask for its new end. */
  public void writeTimes(String worker, SlurmJob.Times times) {
    overwrite(worker + TIMES, times.text().getBytes(UTF_8));
  }

  /**
   * Returns where and since when a worker has run.
   *
   * @param job what Slurm last said about its job, or null if Slurm has forgotten it
   */
  public DeathCheck.Trace traceOf(String worker, @Nullable SlurmJob job) {
    ScriptReport report = report(worker);
    long start =
        (job != null ? job.times() : SlurmJob.Times.parse(files.note(worker + TIMES).orElse("")))
            .start();
    // A node that is powered up for a job boots after the job's start, but before its script runs.
    return new DeathCheck.Trace(
        report.node(),
        start == 0 ? 0 : Math.max(start, report.startedAt()),
        job != null && job.hasLostItsNode());
  }

  /** Keeps a worker from starting, but leaves the files that say what has become of it. */
  public void withdraw(String worker) {
    files.delete(worker + ".command");
  }

  private Path writeWords(String name, List<Bytes> words) {
    return overwrite(name, RawArguments.join(words));
  }

  /** Writes a file in place. NFS may go on showing the old content of one that is replaced. */
  private Path overwrite(String name, byte[] content) {
    Path file = files.file(name);
    try {
      return DiskSpace.insist(file, () -> Files.write(file, content));
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** Removes a worker's files. An allocation that starts afterwards ends at once. */
  public void removeWorker(String worker) {
    Stream.of(
            ".command",
            REQUEST,
            ".job",
            TIMES,
            ".no-gpus",
            ".variables",
            ".status",
            ".message",
            ".log")
        .forEach(suffix -> files.delete(worker + suffix));
  }

  /** Returns true until the worker is withdrawn or removed. */
  public boolean isWanted(String worker) {
    return Files.exists(files.file(worker + ".command"));
  }

  /** Returns the batch script and its arguments. */
  public List<String> scriptCall(String worker) {
    return List.of(files.file(SCRIPT).toString(), files.path().toString(), worker);
  }

  /** Returns true if this or an earlier run of the Job has submitted the Slurm job. */
  public boolean isOriginOf(SlurmJob job) {
    return job.command().startsWith(parent().path() + "/");
  }

  /** Returns true if the Slurm job runs one of this folder's workers. */
  public boolean holdsScriptOf(SlurmJob job) {
    return job.command().startsWith(files.path() + "/");
  }

  public Path log(String worker) {
    return files.file(worker + ".log");
  }

  /** Returns what the worker's script has reported so far. */
  public ScriptReport report(String worker) {
    try {
      return ScriptReport.parse(Files.readString(files.file(worker + ".status")));
    } catch (IOException e) {
      LOG.debug("The status of {} cannot be read", worker, e);
      return ScriptReport.NOTHING;
    }
  }

  /** Returns the report and the sentence with which the worker has exited, or an empty text. */
  public String exitMessage(String worker) {
    return files.note(worker + ".message").orElse("");
  }

  /**
   * Removes the folder, unless it has workers that are not known to have ended.
   *
   * @param clean whether all allocations are gone; if not, the next run is left a sign of that
   */
  public void close(boolean clean) {
    if (workers().isEmpty()) {
      files.remove();
      state.delete(NOTE_PREFIX + files.path().getFileName());
      if (clean && names(parent()).findAny().isEmpty()) {
        parent().remove();
      }
    }
  }
}
