package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.revision.NamedFileSurvey.Seen;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * Records the versions of the files that an item names when its result is collected, so that what
 * the item itself has written is no change. {@link NamedFileCheck} and {@link GoneOutputs} compare
 * them.
 */
public final class NamedFileStamper implements AutoCloseable {
  private final Work work;
  private final NamedFileSurvey survey;
  private final StampJournal.Appender journal;
  private final ItemNumbering numbering;
  private final boolean resumed;

  private final long runStartNanos = ChronoUnit.NANOS.between(Instant.EPOCH, Instant.now());

  private NamedFileStamper(JobFiles files, Work work, boolean resumed) {
    this.work = work;
    this.survey = new NamedFileSurvey(work, /* whileItemsRun= */ true);
    this.journal = files.stamps().appender();
    this.numbering = files.earlier().numbering();
    this.resumed = resumed;
  }

  /** Starts recording for a Job whose lead this process holds. */
  public static NamedFileStamper start(
      JobSession session, JobFiles files, Work work, Results results) {
    NamedFileStamper stamper = new NamedFileStamper(files, work, !session.opened().created());
    if (!stamper.resumed) {
      stamper.journal.add(0, StampJournal.WATCHES_NAMED_FILES, 1);
    }
    results.tell(stamper::record);
    return stamper;
  }

  private void record(ItemResult result) {
    int index = numbering.toLog(result.index());
    WorkItem item = new WorkItem(result.index(), result.item());
    for (Bytes name : result.done() ? work.namedFiles().outputs(item) : List.<Bytes>of()) {
      if (GoneOutputs.isMadeSince(name, result.startedAt())) {
        journal.add(index, GoneOutputs.subjectOf(name), StampJournal.MADE);
      }
    }
    if (work.watchesNamedFiles()) {
      for (Seen seen : survey.inputs(item, result.startedAt())) {
        if (!seen.isGroup() && work.namedFiles().isOnlyRead(item, seen.file().name())) {
          recordRead(result, index, seen);
        } else {
          record(result, index, seen);
        }
      }
    }
  }

  /** Another program has made any change since the attempt began, perhaps after it was read. */
  private void recordRead(ItemResult result, int index, Seen seen) {
    if (result.done()) {
      boolean hasChanged = NamedFileCheck.isModifiedAfter(seen, result.startedAt());
      journal.add(
          index, seen.subject(), hasChanged ? NamedFileCheck.LOST_VERSION : seen.value(false));
    }
  }

  private void record(ItemResult result, int index, Seen seen) {
    long itemStartNanos =
        TimeUnit.MILLISECONDS.toNanos(result.startedAt() - NamedFileCheck.CLOCK_SKEW_MILLIS);
    long start = seen.isShared() ? runStartNanos : Math.max(runStartNanos, itemStartNanos);
    boolean written = seen.version().newest() > start && !NamedFileCheck.isFromFuture(seen);
    if (written) {
      journal.add(index, StampJournal.written(seen.subject()), seen.version().value());
      // Such a folder is where several items put their results.
      if (seen.isShared()) {
        journal.add(index, StampJournal.made(seen.subject()), StampJournal.MADE);
      }
    }
    // A killed run may have left the result, and the file may have changed since.
    boolean late =
        resumed
            && !written
            && NamedFileCheck.isModifiedAfter(seen, result.startedAt() + result.durationMillis());
    if (result.done() && !late) {
      journal.add(index, seen.subject(), seen.value(written));
    }
  }

  @Override
  public void close() {
    journal.close();
  }
}
