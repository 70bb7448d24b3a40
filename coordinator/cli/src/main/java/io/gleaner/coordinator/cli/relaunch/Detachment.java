package io.gleaner.coordinator.cli.relaunch;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.cli.context.CliContext;
import io.gleaner.coordinator.cli.context.CommonOptions;
import io.gleaner.coordinator.cli.context.Interruption;
import io.gleaner.coordinator.cli.options.ItemOptions;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.terminal.Terminal;
import io.gleaner.disk.FileErrors;
import io.gleaner.failure.ExitCode;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.io.File;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.FutureTask;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * Implements {@code run --detach}: starts the same run in a session of its own, and shows its
 * messages until the Job is under way.
 *
 * <p>A pipe is read to its end first. Its writer would die at logout, and the run would take that
 * for the end of the input.
 */
public final class Detachment {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);
  private static final Duration SLOW_INPUT = Duration.ofSeconds(3);
  private static final Duration STOP_TIMEOUT = Duration.ofSeconds(30);

  private final CommonOptions common;
  private final CliContext context;
  private final ItemOptions items;
  private final StateFolder folder;
  private final Interruption interruption;
  private RunArguments arguments;

  /**
   * Prepares to detach a run whose options have been checked, and starts to handle signals.
   *
   * @param given the value of --job, or null
   */
  public Detachment(
      CommonOptions common, CommandSpec run, ItemOptions items, @Nullable JobName given) {
    require(
        !items.combinesPipes(),
        "--detach cannot combine a pipe with other sources of items. Save the pipe's lines in a file, and name that file.");
    this.common = common;
    this.context = common.context;
    this.items = items;
    this.folder = common.folder(given != null ? given : JobName.generate());
    this.interruption =
        Interruption.listen(
            context, STOP_TIMEOUT, () -> "interrupted before the run was detached.");
    RunArguments own = RunArguments.of(run);
    this.arguments = given != null ? own : own.with("--default-name=" + folder.job());
  }

  /** Returns 0 once the Job is under way, or the exit code of a run that has ended before that. */
  public int start() {
    if (BatchRun.isInBatchScript(context.env())) {
      context.say(
          "Slurm stops a detached run when this batch script ends. Leave --detach out, or end the script with: gleaner wait "
              + folder.job());
    }
    UUID id = UUID.randomUUID();
    Handover handover = Handover.of(id, folder.job(), context.env());
    handover.folder().create();
    try {
      ProcessBuilder builder = new ProcessBuilder().redirectInput(input(handover));
      Path log = Files.createFile(handover.log());
      builder.redirectError(Redirect.appendTo(log.toFile()));
      // A file keeps getting the results. A pipe is let go, so that its reader sees an end.
      boolean toFile = Terminal.standardOutputFile().isPresent();
      builder.redirectOutput(toFile ? Redirect.INHERIT : Redirect.DISCARD);
      GleanerProcess run =
          new GleanerProcess(
              context, "run", arguments.with("--handover=" + id).words(), common.endpoints());
      try (InputStream messages = Files.newInputStream(log)) {
        return await(run.start(builder, handover.folder().path(), true), handover, messages);
      }
    } catch (StoppedException e) {
      context.say("interrupted before anything was begun.");
      return interruption.code.code();
    } catch (IOException e) {
      throw FileErrors.writing(handover.log(), e);
    } finally {
      handover.folder().remove();
    }
  }

  private File input(Handover handover) {
    Optional<String> pipe = items.pipe();
    if (pipe.isEmpty()) {
      return new File("/dev/null");
    }
    arguments = arguments.readingStandardInputFor(pipe.get());
    if (items.typed() && JobFiles.keepWholeInput(folder)) {
      arguments = arguments.with("--kept-input");
      return new File("/dev/null");
    }
    // A read from a pipe or a terminal cannot be interrupted, so it has a thread of its own.
    FutureTask<Long> copying = new FutureTask<>(() -> copy(handover.input()));
    Thread reader = Background.run("input", copying, failure -> {});
    boolean told = items.typed();
    for (long began = System.nanoTime(); !copying.isDone(); ) {
      Background.join(reader, POLL_INTERVAL);
      interruption.stop.goOnOrThrow(Duration.ZERO);
      if (!told && System.nanoTime() - began > SLOW_INPUT.toNanos()) {
        context.say("still reading the input; a detached run starts once its input has ended.");
        told = true;
      }
    }
    Background.result(copying);
    interruption.checkEnd();
    return handover.input().toFile();
  }

  private long copy(Path file) {
    try (InputStream in = items.stream(context)) {
      // A file stream's own transferTo may ask a pipe for its position, which fails.
      return Files.copy(new FilterInputStream(in) {}, file);
    } catch (IOException e) {
      throw FileErrors.writing(file, e);
    }
  }

  private int await(Process run, Handover handover, InputStream messages) throws IOException {
    boolean stopping = false;
    while (run.isAlive() && (stopping || !handover.isComplete())) {
      messages.transferTo(context.err());
      if (!stopping && interruption.stop.requested()) {
        stopping = true;
        run.toHandle().destroy();
      }
      new StopSignal().pause(POLL_INTERVAL);
    }
    messages.transferTo(context.err());
    if (stopping) {
      return interruption.code.code();
    }
    if (!handover.isComplete()) {
      return run.exitValue();
    }
    context.say(
        "job %1$s is running in the background as process %2$s. To follow it, run: gleaner attach %1$s"
            .formatted(folder.job(), run.pid()));
    return ExitCode.COMPLETE.code();
  }
}
