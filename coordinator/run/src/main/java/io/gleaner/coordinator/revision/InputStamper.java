package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.FileState;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.item.Chunk;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.settings.JobSettings;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Records the versions of an unfinished item's inputs before a worker can get the item, and makes a
 * dead letter of an item that must not start without them. In a refreshed Job, it warns of the
 * first input that has changed when its item ends. Thread-safe.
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
  private final Notices notices;

  /** The items that have ended, may be running, or have been seen. */
  private final BitSet ignored;

  /** The items whose inputs are to be compared when they end. */
  private final BitSet watched = new BitSet();

  /** The input folders of items that are done, each with its first item. */
  private final Map<Bytes, WorkItem> folders = new LinkedHashMap<>();

  /** Creates a stamper for a Job whose lead this process holds. */
  public InputStamper(JobSession session, JobFiles files, Work work, Notices notices) {
    this.notices = notices;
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
    boolean planned = work.handler().get(JobSettings.PLANNED);
    watched.set((int) item.index(), planned);
    int index = numbering.toLog(item.index());
    for (Bytes name : work.files().inputs(item)) {
      FileState.Input input = survey.input(name);
      long version = input.version().orElse(MISSING);
      if (stamps.get(index, input.name()) != version) {
        journal.add(index, input.name(), version);
        if (planned) {
          stamps.put(index, input.name(), version);
        }
      }
      if (input.version().isEmpty() && (planned || stamps.has(index, StampJournal.NEEDS_INPUTS))) {
        session.asLeader(
            token -> new LedgerRequest.Reject(token, item, Explanation.isMissing(name)));
      }
    }
  }

  /**
   * Compares the inputs of an item whose result has been collected with their recorded versions.
   */
  public synchronized void ended(ItemResult result) {
    if (!watched.get(Math.toIntExact(result.index()))) {
      return;
    }
    watched.clear((int) result.index());
    WorkItem item = new WorkItem(result.index(), result.item());
    for (Bytes name : result.done() ? work.files().inputs(item) : List.<Bytes>of()) {
      if (survey.isFolder(name)) {
        folders.putIfAbsent(name, item);
      } else if (warnIfChanged(item, name, survey)) {
        return;
      }
    }
    if (watched.isEmpty() && !folders.isEmpty()) {
      // Many items may share a large folder, so each is walked only once, after the last item.
      FileSurvey now =
          new FileSurvey(work, List.of(Stamps.read(journal, index -> false).ownFiles()));
      for (Map.Entry<Bytes, WorkItem> folder : folders.entrySet()) {
        if (warnIfChanged(folder.getValue(), folder.getKey(), now)) {
          return;
        }
      }
    }
  }

  private boolean warnIfChanged(WorkItem item, Bytes name, FileSurvey now) {
    FileState.Input input = now.input(name);
    long recorded = stamps.get(numbering.toLog(item.index()), input.name());
    if (input.version().orElse(recorded) == recorded || now.isOutput(item, name)) {
      return false;
    }
    watched.clear();
    notices.say(
        "the input %s of %s has changed during the run, so the next refresh runs that item again. If the command edits it in place, every refresh repeats the edit: declare it as the item's output too, or do not declare it."
            .formatted(Explanation.shown(name), work.names().describe(item.index(), item.body())));
    return true;
  }
}
