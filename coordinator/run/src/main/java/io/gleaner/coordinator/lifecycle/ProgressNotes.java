package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.files.LastProgress;
import io.gleaner.coordinator.plan.KeptItems;
import io.gleaner.coordinator.plan.ListCounts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.statefolder.EmbeddedRun;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the {@link LastProgress} of a run on private servers up to date, on a thread of its own.
 */
final class ProgressNotes implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ProgressNotes.class);
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private final StateFolder folder;
  private final KeptItems kept;
  private final Supplier<List<JobSnapshot>> seen;
  private final StopSignal closed = new StopSignal();
  private @Nullable LastProgress written;

  private ProgressNotes(JobFiles files, Supplier<List<JobSnapshot>> seen) {
    this.folder = files.folder();
    this.kept = files.earlier().kept();
    this.seen = seen;
  }

  /**
   * Starts noting what {@code seen} returns. A run that ends within the first interval notes
   * nothing.
   */
  static ProgressNotes start(JobFiles files, Supplier<List<JobSnapshot>> seen) {
    ProgressNotes notes = new ProgressNotes(files, seen);
    if (Files.exists(files.folder().file(EmbeddedRun.URI_FILE))) {
      Background.repeat("progress notes", INTERVAL, notes.closed, notes::update);
    }
    return notes;
  }

  private synchronized void update() {
    for (JobSnapshot job : seen.get()) {
      LastProgress now = LastProgress.of(job, ListCounts.of(job, OptionalLong.empty(), kept));
      try {
        if (!closed.requested() && !now.equals(written)) {
          now.write(folder);
          written = now;
        }
      } catch (IOException | GleanerException e) {
        LOG.debug("The progress cannot be noted in {}", folder.path(), e);
      }
    }
  }

  @Override
  public synchronized void close() {
    if (written != null) {
      update();
    }
    closed.request();
  }
}
