package io.gleaner.coordinator.backend.slurm;

import io.gleaner.config.Authority;
import io.gleaner.config.Endpoints;
import io.gleaner.config.PackagedFile;
import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.FileErrors;
import io.gleaner.item.Bytes;
import io.gleaner.process.RawArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The private folder that one run shares with its allocations. {@code allocation.sh} describes its
 * files.
 *
 * @param parent the folder that holds the folders of all runs of the Job
 * @param token tells this run from the Job's others
 * @param followsUnfinishedRun whether an earlier run may have left allocations behind
 */
record RunFolder(
    StateFolder parent, StateFolder files, String token, boolean followsUnfinishedRun) {
  private static final Logger LOG = LoggerFactory.getLogger(RunFolder.class);
  private static final String SCRIPT = "allocation.sh";

  /** The folders that each machine of a cluster usually has for itself. */
  private static final List<String> LOCAL_FOLDERS = List.of("/tmp", "/run", "/dev/shm");

  /** Creates the folder, and removes those of the Job's earlier runs, which hold old secrets. */
  static RunFolder create(OpenJob job, @Nullable Path chosen, Map<String, String> env) {
    StateFolder parent = new StateFolder(job.name(), location(job, chosen, env));
    boolean existed = parent.exists();
    parent.remove();
    String token = UUID.randomUUID().toString().substring(0, 8);
    StateFolder files = new StateFolder(job.name(), parent.create().createFolder(token));
    files.write(SCRIPT, PackagedFile.text(RunFolder.class, SCRIPT));
    return new RunFolder(parent, files, token, existed);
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

  /**
   * Writes how workers reach their servers.
   *
   * @param addresses the addresses of the run's gateway, or none for configured servers
   */
  void writeServers(Endpoints servers, List<Authority.Host> addresses) {
    files.write("broker", servers.broker().toString());
    files.write("ledger", servers.ledger().toString());
    if (!addresses.isEmpty()) {
      files.write(
          "addresses",
          addresses.stream()
              .map(it -> it.name() + " " + it.port() + "\n")
              .collect(Collectors.joining()));
    }
  }

  /** Writes the command for each item, and returns its file, or null for a Java handler. */
  @Nullable Path writeItemCommand(List<Bytes> words) {
    return words.isEmpty() ? null : writeWords("command", words);
  }

  /** Writes the files of a worker that runs this command line in this folder. */
  void writeWorker(String worker, Path workingFolder, List<String> command) {
    // NFS remembers for a while that a file is missing, so those that nodes write are created here.
    Stream.of(".status", ".message", ".log").forEach(suffix -> files.write(worker + suffix, ""));
    Path unused =
        writeWords(
            worker + ".command",
            Stream.concat(Stream.of(workingFolder.toString()), command.stream())
                .map(Bytes::utf8)
                .toList());
  }

  private Path writeWords(String name, List<Bytes> words) {
    Path file = files.file(name);
    try {
      return DiskSpace.insist(file, () -> Files.write(file, RawArguments.join(words)));
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  /** Removes a worker's files. An allocation that starts afterwards ends at once. */
  void removeWorker(String worker) {
    Stream.of(".command", ".status", ".message", ".log")
        .forEach(suffix -> files.delete(worker + suffix));
  }

  /** Returns true until the worker's files are removed. */
  boolean hasWorker(String worker) {
    return Files.exists(log(worker));
  }

  /** Returns the batch script and its arguments. */
  List<String> scriptCall(String worker) {
    return List.of(files.file(SCRIPT).toString(), files.path().toString(), worker);
  }

  /** Returns true if this or an earlier run of the Job has submitted the Slurm job. */
  boolean isOriginOf(SlurmJob job) {
    return job.command().startsWith(parent.path() + "/");
  }

  Path log(String worker) {
    return files.file(worker + ".log");
  }

  /** Returns what the worker's script has reported so far. */
  ScriptReport report(String worker) {
    try {
      return ScriptReport.parse(Files.readString(files.file(worker + ".status")));
    } catch (IOException e) {
      LOG.debug("The status of {} cannot be read", worker, e);
      return ScriptReport.NOTHING;
    }
  }

  /** Returns the sentence with which the worker has exited, or an empty text. */
  String exitMessage(String worker) {
    return files.note(worker + ".message").orElse("");
  }

  /**
   * Removes this run's files.
   *
   * @param clean whether all allocations are gone; if not, the next run is left a sign of that
   */
  void remove(boolean clean) {
    (clean ? parent : files).remove();
  }
}
