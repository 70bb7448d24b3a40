package io.gleaner.worker.setup;

import io.gleaner.config.CheckpointFolder;
import io.gleaner.disk.DiskSpace;
import io.gleaner.disk.RawPath;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.settings.JobSettings;
import io.gleaner.worker.checkpoint.CheckpointNames;
import io.gleaner.worker.checkpoint.CheckpointStore;
import io.gleaner.worker.checkpoint.InputVersions;
import io.gleaner.worker.handler.Checkpoints;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.runtime.CheckpointSweeper;
import io.gleaner.worker.runtime.JobListener;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Sets up a worker's checkpoints as soon as it knows the Job's uid, which names their folder. */
final class CheckpointSetup implements JobListener {
  private final WorkerRun run;
  private final Handler handler;
  private final InputVersions sent;
  private final Notices notices;
  private @Nullable CheckpointSweeper sweeper;

  CheckpointSetup(WorkerRun run, Handler handler, InputVersions sent, Notices notices) {
    this.run = run;
    this.handler = handler;
    this.sent = sent;
    this.notices = notices;
  }

  @Override
  public void joined(String uid, LedgerSpec spec) {
    GleanerException.refuseIf(
        spec.speculate(),
        "--checkpoints cannot be used for a Job with --speculate: two attempts at one item would write to the same folder.");
    Path parent = Path.of(run.handling().get(JobSettings.CHECKPOINT_DIR)).toAbsolutePath();
    CheckpointFolder folder = CheckpointFolder.of(parent, run.who().job(), spec.lineage(uid));
    try {
      Files.createDirectories(folder.path());
    } catch (IOException e) {
      // A usage error on one node of a cluster would end the run. Its attempts fail instead, which
      // pauses only that node.
      boolean onNode =
          !run.who().uid().isEmpty()
              && run.place().attempts() == null
              && !run.handling().get(JobSettings.LOCAL_CHECKPOINTS);
      if (!onNode) {
        throw GleanerException.configuration(
            "Checkpoints cannot be kept in %s (%s). Name a writable folder with --checkpoint-dir."
                .formatted(parent, DiskSpace.reason(e)),
            e);
      }
    }

    CheckpointNames names =
        new CheckpointNames(run.handling(), run.command(), workingFolder(parent), sent);
    CheckpointStore store = new CheckpointStore(folder, uid, names);
    sweeper = CheckpointSweeper.start(store, uid, () -> run.who().connect("checkpoints"));
    handler.keep(new Checkpoints(store, sweeper::watch, notices));
  }

  /**
   * Returns the run's folder as seen from the checkpoints' place, which stays the same if both are
   * moved or mounted elsewhere. It is empty for a worker that was started by hand, and for a pod in
   * a scratch folder.
   */
  private String workingFolder(Path parent) {
    String given = run.handling().values().getOrNull(JobSettings.RUN_FOLDER);
    if (given == null
        && (run.who().uid().isEmpty() || run.handling().get(JobSettings.SCRATCH_FOLDER))) {
      return "";
    }
    Path folder = RawPath.of(Bytes.utf8(given == null ? "" : given));
    return parent.normalize().relativize(folder).toString();
  }

  @Override
  public void leaving() {
    if (sweeper != null) {
      sweeper.close();
    }
  }
}
