package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.FileState;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.settings.JobSettings;
import java.util.BitSet;
import java.util.List;
import java.util.function.Consumer;

/**
 * Records the versions of an unfinished item's inputs before a worker can get the item, and makes a
 * dead letter of an item that must not start without them. Thread-safe.
 */
public final class InputStamper implements Consumer<WorkItem> {
  /** The version of an input that is missing, which differs from any that it may have later. */
  private static final long MISSING = 1;

  private final JobSession session;
  private final Work work;
  private final StampJournal journal;
  private final Stamps stamps;
  private final FileSurvey survey;
  private final ItemNumbering numbering;

  /** The items that have ended, may be running, or have been seen. */
  private final BitSet ignored;

  /** Creates a stamper for a Job whose lead this process holds. */
  public InputStamper(JobSession session, JobFiles files, Work work) {
    this.session = session;
    this.work = work;
    this.journal = files.stamps();
    this.numbering = files.earlier().numbering();
    this.ignored = session.endedItems();
    // A worker of a killed run may go on with the inputs that were recorded then.
    session.read(ledger -> ledger.leasedItems(Integer.MAX_VALUE)).stream()
        .filter(item -> !Chunk.is(item.index()))
        .forEach(item -> ignored.set(Math.toIntExact(item.index())));
    this.stamps =
        Stamps.read(
            journal,
            index -> numbering.isInLedger(index) && !ignored.get((int) numbering.toLedger(index)));
    this.survey = new FileSurvey(work, List.of(stamps.ownFiles()));
  }

  @Override
  public synchronized void accept(WorkItem item) {
    if (ignored.get(Math.toIntExact(item.index()))) {
      return;
    }
    ignored.set((int) item.index());
    int index = numbering.toLog(item.index());
    for (Bytes name : work.files().inputs(item)) {
      FileState.Input input = survey.input(name);
      long version = input.version().orElse(MISSING);
      if (stamps.get(index, input.name()) != version) {
        journal.add(index, input.name(), version);
      }
      if (input.version().isEmpty()
          && (work.handler().get(JobSettings.PLANNED)
              || stamps.has(index, StampJournal.NEEDS_INPUTS))) {
        session.asLeader(
            token -> new LedgerRequest.Reject(token, item, Explanation.isMissing(name)));
      }
    }
  }
}
