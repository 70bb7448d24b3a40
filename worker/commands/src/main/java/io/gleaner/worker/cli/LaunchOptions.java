package io.gleaner.worker.cli;

import io.gleaner.config.LocalWorkers;
import io.gleaner.config.PodEnvironment;
import io.gleaner.disk.AttemptFolder;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.options.Converters;
import io.gleaner.platform.RawArguments;
import io.gleaner.platform.ThisHost;
import io.gleaner.worker.setup.WorkerIdentity;
import io.gleaner.worker.setup.WorkerPlace;
import io.gleaner.worker.state.WorkerSettings;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The hidden options that a run gives to the workers that it starts. */
final class LaunchOptions {

  @Option(names = "--uid", hidden = true, description = "Work only on the Job with this uid.")
  String uid = "";

  @Option(names = "--id", hidden = true, description = "The worker's id.")
  @Nullable String id;

  @Option(
      names = "--batch-time",
      hidden = true,
      paramLabel = "D",
      converter = Converters.OfDuration.class,
      description =
          "Prefetch at most this much work when items are short; 0ms disables prefetching.")
  private @Nullable Duration batchTime;

  @Option(
      names = "--launched",
      hidden = true,
      description = "Stop when standard input ends, which means that the launcher has exited.")
  boolean launched;

  @Option(
      names = "--first-slot",
      hidden = true,
      paramLabel = "N",
      description = "The number of this worker's first slot, for {%%}.")
  private int firstSlot = 1;

  @Option(
      names = "--attempts-folder",
      hidden = true,
      paramLabel = "DIR",
      description =
          "The coordinator's folder for the streams of attempts, if it is on this machine.")
  @Nullable Path attempts;

  @Option(
      names = "--host",
      hidden = true,
      paramLabel = "NAME",
      description = "The name that gleaner run uses for this worker's machine.")
  private @Nullable String host;

  @Option(
      names = "--local-workers",
      hidden = true,
      paramLabel = "DIR",
      description =
          "The folder in which gleaner run's local workers are listed. These workers end when the run ends.")
  private @Nullable Path localWorkers;

  @Option(
      names = "--check-script",
      hidden = true,
      description =
          "Exit with 2 if the first program of a shell command is missing, or if a Python function cannot run here.")
  boolean checkScript;

  @Option(
      names = "--command-file",
      hidden = true,
      paramLabel = "FILE",
      description = "Read the command from this file, in which each word ends with a NUL byte.")
  private @Nullable Path commandFile;

  void check() {
    GleanerException.refuseIf(firstSlot < 1, "--first-slot must be at least 1.");
  }

  /** Returns true if a user or a manifest has started this worker, and not a run. */
  boolean isSeparate() {
    return uid.isEmpty() && !launched;
  }

  String idOrRandom() {
    return id != null ? id : WorkerIdentity.randomId();
  }

  long batchMillis() {
    return batchTime == null ? WorkerSettings.DEFAULT_BATCH_MILLIS : batchTime.toMillis();
  }

  WorkerPlace place(String worker, Map<String, String> env, boolean suspendable) {
    return new WorkerPlace(
        host != null
            ? host
            : PodEnvironment.read(PodEnvironment.NODE, worker, env).orElseGet(ThisHost::name),
        firstSlot,
        launched,
        attempts == null ? null : new AttemptFolder(attempts),
        localWorkers == null ? null : new LocalWorkers(localWorkers),
        suspendable);
  }

  /** Returns the command, if it was given in a file. */
  Optional<List<Bytes>> command() {
    if (commandFile == null) {
      return Optional.empty();
    }
    try {
      return Optional.of(RawArguments.split(Files.readAllBytes(commandFile)));
    } catch (IOException e) {
      throw GleanerException.configuration(
          "The command file " + commandFile + " cannot be read: " + e.getMessage());
    }
  }
}
