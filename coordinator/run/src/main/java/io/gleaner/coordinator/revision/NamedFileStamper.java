package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.disk.FileStamp;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.NamedFiles;
import java.time.Instant;
import java.time.temporal.ChronoUnit;

/**
 * Records the versions of the files that an item names when its result is collected, so that what
 * the item itself has written is no change. {@link NamedFileCheck} compares them.
 */
public final class NamedFileStamper implements AutoCloseable {
  private final Work work;
  private final StampJournal.Appender journal;
  private final ItemNumbering numbering;
  private final boolean resumed;
  private final long runStartNanos = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());

  private NamedFileStamper(JobFiles files, Work work, boolean resumed) {
    this.work = work;
    this.journal = files.stamps().appender();
    this.numbering = files.earlier().numbering();
    this.resumed = resumed;
  }

  /**
   * Starts recording for a named Job whose lead this process holds. A Job that was never refreshed
   * is spared the cost, and its first refresh judges the files by their times.
   */
  public static NamedFileStamper start(
      JobSession session, JobFiles files, Work work, Results results) {
    NamedFileStamper stamper = new NamedFileStamper(files, work, !session.opened().created());
    if (!stamper.resumed) {
      stamper.journal.add(0, StampJournal.WATCHES_NAMED_FILES, 1);
    }
    if (work.handler().get(JobSettings.PLANNED)) {
      results.tell(stamper::record);
    }
    return stamper;
  }

  private void record(ItemResult result) {
    int index = numbering.toLog(result.index());
    for (NamedFiles.Found file :
        work.namedFiles().of(new WorkItem(result.index(), result.item()))) {
      FileStamp stamp = FileStamp.of(file.path());
      if (stamp == null) {
        continue;
      }
      long name = Fingerprint.of(file.name());
      boolean written = stamp.modifiedAt() > runStartNanos;
      if (written) {
        journal.add(index, StampJournal.written(name), stamp.version());
      }
      // A killed run may have left the result, and the file may have changed since.
      boolean late =
          resumed
              && !written
              && NamedFileCheck.isModifiedAfter(
                  stamp, result.startedAt() + result.durationMillis());
      if (result.done() && !late) {
        journal.add(index, name, stamp.version());
      }
    }
  }

  @Override
  public void close() {
    journal.close();
  }
}
