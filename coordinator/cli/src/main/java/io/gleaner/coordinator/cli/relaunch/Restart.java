package io.gleaner.coordinator.cli.relaunch;

import static io.gleaner.coordinator.cli.context.CommonOptions.refusal;
import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.JobLocator;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.StoredRun;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.platform.ThisHost;
import io.gleaner.process.Signals;
import io.gleaner.statefolder.StateFolder;
import java.io.File;
import java.lang.ProcessBuilder.Redirect;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Starts a Job's run again from its {@link StoredRun}. The run gets a process of its own, because a
 * JVM cannot change its working folder.
 */
final class Restart {
  /** How long a run has to notice a Ctrl-C from the terminal before it is passed on. */
  private static final Duration CTRL_C_DELAY = Duration.ofMillis(500);

  private final CommonOptions common;
  private final StateFolder folder;
  private final boolean detach;

  /** The Job after the change, or null if it was applied and has no ledger yet. */
  private @Nullable JobSnapshot job;

  private boolean running;

  /** Whether Slurm is going to start the run again. */
  private boolean queued;

  Restart(CommonOptions common, JobName name, boolean detach) {
    this.common = common;
    this.folder = common.folder(name);
    this.detach = detach;
  }

  /** Makes a change to the Job, runs it, and returns the exit code. */
  int after(Consumer<JobServers> change) {
    Optional<Endpoints> servers = common.endpoints().or(this::storedServers);
    new JobLocator(common.context, servers, common.awaitServers())
        .use(
            folder.job(),
            found -> {
              change.accept(found);
              job = found.summary("run", new StopSignal()).orElse(null);
              running =
                  found.haveApplied()
                      || (job != null && (found.hasRun(job) || job.submission().isPresent()));
              queued = job != null && !job.ended() && found.queuedRun(job).isPresent();
            });
    if (job == null || running || queued) {
      return attach(servers);
    }
    if (job.ended() && !canDeliverEnd(job)) {
      common.context.say(Verdict.sentence(job));
      return Verdict.exitCode(job).code();
    }
    return run(new JobFiles(folder, job.uid()), job.ended(), servers);
  }

  /**
   * Returns whether the stored run may be repeated for a Job that has ended, to deliver its last
   * results and its --on-end notification. With --update or --refresh it could begin a new Job
   * instead.
   */
  private boolean canDeliverEnd(JobSnapshot ended) {
    return StoredRun.read(folder, ended.uid())
        .filter(run ->
            run.obstacle().isEmpty()
                && Stream.of("--update", "--refresh")
                    .map(Bytes::utf8)
                    .noneMatch(run.arguments()::contains))
        .isPresent();
  }

  private Optional<Endpoints> storedServers() {
    Map<String, String> variables = StoredRun.read(folder).map(StoredRun::servers).orElse(Map.of());
    require(
        !variables.containsValue(""),
        "Job %s ran on configured servers, whose passwords are not stored. Give --broker and --ledger, or set GLEANER_BROKER and GLEANER_LEDGER."
            .formatted(folder.job()));
    return Endpoints.find(Map.of(), variables);
  }

  /**
   * Follows a run that has not stopped, so that exit code 0 still means that the Job is complete.
   */
  private int attach(Optional<Endpoints> servers) {
    common.context.say(
        (queued
                ? "job %s needs no new run, because Slurm has requeued its batch job."
                : "job %s is running already.")
            .formatted(folder.job()));
    if (detach) {
      return ExitCode.COMPLETE.code();
    }
    List<Bytes> name = List.of(Bytes.utf8(folder.job().value()));
    GleanerProcess attach = new GleanerProcess(common.context, "attach", name, servers);
    return await(attach.start(new ProcessBuilder().inheritIO(), folder.create().path(), false));
  }

  private int run(JobFiles files, boolean ended, Optional<Endpoints> servers) {
    String repeat =
        "Repeat its original gleaner run command with --job %s.".formatted(folder.job());
    StoredRun stored =
        StoredRun.read(folder, files.uid())
            .orElseThrow(
                refusal(
                    ("The command of job %s is not stored here: it was started by an older version of"
                            + " Gleaner, on another machine, or not by gleaner run. %s")
                        .formatted(folder.job(), repeat)));
    require(
        stored.obstacle().isEmpty(),
        "The command of job %s is not stored, because %s. %s"
            .formatted(folder.job(), stored.obstacle(), repeat));
    File directory = new File(stored.folder());
    require(
        directory.isDirectory(),
        "Job %s ran in the folder %s, which no longer exists. Restore it, or repeat the original command elsewhere with --job %s --new-command."
            .formatted(folder.job(), directory, folder.job()));
    BatchRun.read(folder).ifPresent(batch -> checkMove(batch, stored, ended));
    ProcessBuilder builder = new ProcessBuilder().inheritIO().directory(directory);
    builder.environment().put("PWD", stored.folder());
    List<Bytes> arguments = new ArrayList<>(stored.arguments());
    arguments.add(0, Bytes.utf8("--restarted"));
    if (!stored.input().isEmpty() && (ended || Spool.hasEnd(files.items()))) {
      arguments.add(0, Bytes.utf8("--kept-input"));
    } else if (!stored.input().isEmpty()) {
      builder.redirectInput(input(stored));
    }
    if (detach) {
      arguments.add(0, Bytes.utf8("--detach"));
    }
    if (!ended) {
      common.context.say(
          "commands get the environment variables of this shell, not those of the first run.");
    }
    if (Terminal.isStandardOutput() && new File(stored.output()).isFile()) {
      common.context.say("results go to %s, as before.".formatted(stored.output()));
      builder.redirectOutput(Redirect.appendTo(new File(stored.output())));
    }
    return await(
        new GleanerProcess(common.context, "run", arguments, servers)
            .start(builder, folder.path(), false));
  }

  /** Refuses a run that only works as a batch job, and warns of one that leaves its partition. */
  private void checkMove(BatchRun batch, StoredRun stored, boolean ended) {
    Map<String, String> env = common.context.env();
    require(
        BatchRun.isInBatchScript(env)
            || !stored.arguments().contains(Bytes.utf8("--slurm-requeue")),
        "Job %s ran as %s, and its --slurm-requeue works only in a batch job. To continue, %s."
            .formatted(folder.job(), batch.describe(), batch.resubmission()));
    if (!ended && !batch.sharesPartitionWith(env)) {
      common.context.say(
          "job %s ran as %s, but this run is on %s, so its items may run on this machine or in another partition. To keep them where they were, stop this run and %s."
              .formatted(folder.job(), batch.describe(), ThisHost.name(), batch.resubmission()));
    }
  }

  /** Returns the input for a Job whose items were not all read before its run stopped. */
  private Redirect input(StoredRun stored) {
    if (!stored.input().equals(StoredRun.PIPE) && new File(stored.input()).isFile()) {
      return Redirect.from(new File(stored.input()));
    }
    require(
        Terminal.isStandardInputPiped() || Terminal.standardInputFile().isPresent(),
        "Job %1$s stopped before it had read all of its input. Pipe the same input, from its beginning, into: gleaner resume %1$s --run"
            .formatted(folder.job()));
    return Redirect.INHERIT;
  }

  /** Waits for the run, and passes on the signals that ask it to stop. */
  private static int await(Process run) {
    AtomicBoolean interrupted = new AtomicBoolean();
    Signals.handle("TERM", run.toHandle()::destroy);
    Signals.handle("HUP", run.toHandle()::destroy);
    Interruption.onCtrlC(() -> {
      // A terminal sends Ctrl-C to the run too, where a second one would mean to stop at once.
      // So it is passed on as SIGTERM, which a run that is stopping ignores.
      interrupted.set(true);
      new StopSignal().pause(CTRL_C_DELAY);
      run.toHandle().destroy();
    });
    int code = run.onExit().join().exitValue();
    return interrupted.get() && code == ExitCode.STOPPED.code()
        ? ExitCode.INTERRUPTED.code()
        : code;
  }
}
