package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.session.JobFiles;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.Identity;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.Planner;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.failure.FrontEnd;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.util.Iterator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Judges the results of a Job whose list is the same as before. Each result then names its own
 * item, so the list is not needed.
 */
public final class RepeatedJob {
  private final Stamps stamps;
  private final Explanation explanation;
  private final KeptResults kept;
  private final ItemNumbering numbering;

  private boolean hasItemsToRun;

  private RepeatedJob(JobFiles files, ResultLog log, Work work) {
    this.stamps = Stamps.read(files.stamps());
    this.explanation =
        new Explanation(work, new FileSurvey(work, List.of(stamps.ownFiles())), work.updating());
    this.kept = new KeptResults(explanation);
    this.numbering = log.numbering();
  }

  /** Looks at the files of all items that are done. */
  public static RepeatedJob check(JobFiles files, ResultLog log, Work work) {
    RepeatedJob job = new RepeatedJob(files, log, work);
    if (work.hasInputs()) {
      log.doneResults(/* onlyWithFiles= */ true, job::noteOutput);
    }
    log.doneResults(/* onlyWithFiles= */ !work.hasInputs(), job::judge);
    return job;
  }

  private void noteOutput(ItemResult result) {
    if (result.file().isThere()) {
      stamps.ownFiles().add(StampJournal.fingerprint(result.file().name()), 0);
    }
  }

  private void judge(ItemResult result) {

    int index = Math.toIntExact(result.index());
    WorkItem item =
        new WorkItem(
            numbering.isInLedger(index) ? numbering.toLedger(index) : index, result.item());
    Identity same = new Identity(0, 0, 0);
    ItemRecord record =
        new ItemRecord(
            index,
            same,
            ItemRecord.Standing.DONE,
            result.startedAt(),
            name -> stamps.get(index, name),
            stamps.get(index, StampJournal.OUTPUT));
    Decision decision =
        Planner.decide(explanation.policy(), record, same, explanation.survey().stateOf(item));
    hasItemsToRun |= !decision.keeps();
    kept.add(
        decision, () -> item, it -> explanation.of(decision.state(), it, record, result::item));
  }

  /** Returns whether {@code --when-newer} wants a finished item to run again. */
  public boolean hasItemsToRun() {
    return hasItemsToRun;
  }

  /** Returns a notice for each kind of result that is out of date. */
  public List<String> notices(FrontEnd frontEnd) {
    return kept.notices(frontEnd);
  }

  /** Returns the items of the current list that have ended, for a run that is given no input. */
  public static ItemCursor listIn(ResultLog log) {
    SortedMap<Long, Bytes> items = new TreeMap<>();
    long unused =
        log.read(
            0,
            entry -> {
              if (log.earlier().stands(entry.outcome().index())) {
                items.put(entry.outcome().index(), entry.outcome().item());
              }
            });
    Iterator<Bytes> bodies = items.values().iterator();
    AtomicLong index = new AtomicLong();
    return () -> bodies.hasNext() ? new WorkItem(index.getAndIncrement(), bodies.next()) : null;
  }
}
