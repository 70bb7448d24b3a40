package io.gleaner.worker.cli;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.redis.RedisLedgers;
import io.gleaner.placeholder.CommandWords.ReplacementValues;
import io.gleaner.process.RawArguments;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.OutputSettings;
import io.gleaner.settings.PythonHandler;
import io.gleaner.settings.Setting.Resuming;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.Checkpoints;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.runtime.CheckpointSweeper;
import io.gleaner.worker.runtime.JobListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Sets up a worker's checkpoints as soon as it knows the Job's uid, which names their folder. */
final class CheckpointSetup implements JobListener {
  private final WorkerRun run;
  private final Handler handler;
  private final Consumer<String> notices;
  private @Nullable CheckpointSweeper sweeper;

  CheckpointSetup(WorkerRun run, Handler handler, Consumer<String> notices) {
    this.run = run;
    this.handler = handler;
    this.notices = notices;
  }

  @Override
  public void joined(String uid, LedgerSpec spec) {
    GleanerException.refuseIf(
        spec.speculate(),
        "--checkpoints cannot be used for a Job with --speculate: two attempts at one item would write to the same folder.");
    Path parent = Path.of(run.handling().get(JobSettings.CHECKPOINT_DIR)).toAbsolutePath();
    CheckpointFolder folder = CheckpointFolder.of(parent, run.job(), uid);
    try {
      Files.createDirectories(folder.path());
    } catch (IOException e) {
      // A usage error on one node of a cluster would end the run. Its attempts fail instead, which
      // pauses only that node.
      boolean onNode =
          !run.uid().isEmpty()
              && run.attempts() == null
              && !run.handling().get(JobSettings.LOCAL_CHECKPOINTS);
      if (!onNode) {
        throw GleanerException.configuration(
            "Checkpoints cannot be kept in %s (%s). Name a writable folder with --checkpoint-dir."
                .formatted(parent, DiskSpace.reason(e)),
            e);
      }
    }
    sweeper =
        CheckpointSweeper.start(
            folder,
            uid,
            () ->
                RedisLedgers.connect(
                    run.endpoints().ledger(),
                    run.job().value(),
                    "gleaner-checkpoints-" + run.id()));
    String command = digest(run.handling(), run.command());
    handler.keep(
        new Checkpoints(folder, item -> command + inputVersion(item), sweeper::watch, notices));
  }

  /** Returns a suffix that changes with an item's --when-newer file, or nothing if it has none. */
  private String inputVersion(Assignment assignment) {
    OutputSettings output = run.handling().output();
    try {
      Bytes source =
          output == null
              ? null
              : output
                  .sources(
                      new ReplacementValues(
                          assignment.item(), assignment.index(), assignment.slot()))
                  .stream()
                  .findFirst()
                  .orElse(null);
      if (source == null) {
        return "";
      }
      Path file = RawPath.of(source);
      return "-" + Files.size(file) + "-" + Files.getLastModifiedTime(file).toMillis();
    } catch (IOException | GleanerException | IllegalArgumentException e) {
      // The attempt itself reports a file or a column that is missing.
      return "";
    }
  }

  @Override
  public void leaving() {
    if (sweeper != null) {
      sweeper.close();
    }
  }

  /**
   * Returns a digest of the command and of the settings that need --new-command. Later versions
   * must compute the same.
   */
  private static String digest(HandlerSettings settings, List<Bytes> command) {
    if (PythonHandler.isPickled(settings.handler())) {
      // The Python package compares its code itself, and names another handler in each run.
      return "python";
    }
    List<String> options = settings.workerOptions(it -> it.resuming() == Resuming.NEW_COMMAND);
    byte[] words =
        RawArguments.join(
            Stream.concat(options.stream().map(Bytes::utf8), command.stream()).toList());
    return Long.toHexString(UUID.nameUUIDFromBytes(words).getMostSignificantBits());
  }
}
