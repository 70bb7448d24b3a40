package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.concurrent.ParallelMap;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.job.files.ChoiceNeededException;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.Decision;
import io.gleaner.coordinator.plan.Identity;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.Planner;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.Remedy;
import io.gleaner.item.Bytes;
import io.gleaner.item.Fingerprint;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;

/**
 * Judges the results of a Job whose list is the same as before. Each result then names its own
 * item, so the list is not needed.
 */
public final class RepeatedJob {
  private static final int BATCH_ITEMS = 2_000;
  private static final int BATCH_BYTES = 1 << 20;

  private final JobFiles files;
  private final Work work;
  private final Stamps stamps;
  private final Explanation explanation;
  private final ResultLog log;

  /** The version of each output that was written last, by the path and the cells of its item. */
  private final Map<Long, Long> outputs = new HashMap<>();

  private final List<ItemResult> batch = new ArrayList<>();
  private long batchBytes;
  private long latestEnd;

  private RepeatedJob(JobFiles files, ResultLog log, Work work) {
    this.files = files;
    this.work = work;
    this.log = log;
    this.stamps = Stamps.read(files.stamps());
    this.explanation =
        new Explanation(work, new FileSurvey(work, List.of(stamps.ownFiles())), work.updating());
    log.doneResults(/* onlyWithFiles= */ false, this::note);
  }

  /** Returns whether {@code --when-newer} wants a finished item to run again. */
  public static boolean hasItemsToRun(JobFiles files, ResultLog log, Work work) {
    AtomicBoolean found = new AtomicBoolean();
    new RepeatedJob(files, log, work)
        .judgeAll(some ->
            found.compareAndSet(false, some.stream().anyMatch(it -> !it.decision().keeps())));
    return found.get();
  }

  /**
   * Looks at the files of all items that are done, and returns the notices about their results.
   * Throws if any have changed or gone, unless the user accepts that.
   *
   * @param updates whether the run has {@code --update}
   */
  public static List<String> requireCurrent(
      JobSession session,
      JobFiles files,
      Results results,
      Work work,
      boolean accepts,
      boolean updates,
      FrontEnd frontEnd) {
    JobSnapshot summary = session.summary();
    if (hasNothingToCompare(summary, results, work)) {
      return List.of();
    }
    RepeatedJob job = new RepeatedJob(files, results.log(), work);
    KeptResults kept = new KeptResults(job.explanation);
    StaleResults stale =
        job.compare(session, results, accepts, it -> kept.add(it.decision(), it::item, item -> ""));
    String refresh =
        ChoiceNeededException.toRunAgain(
            Remedy.REFRESH, summary, work.isNumbered(), updates, frontEnd);
    Optional<ChoiceNeededException> refusal = stale.refusal(summary.job(), refresh, frontEnd);
    if (refusal.isPresent()) {
      throw refusal.get();
    }
    job.stamps.saveAdded(files.stamps());
    return kept.notices(frontEnd);
  }

  /**
   * Looks at the same files as {@link #requireCurrent}, for a caller that goes on in any case.
   * Returns a clause about the results that are out of date, unless the user accepts them.
   */
  public static Optional<String> findStale(
      JobSession session, JobFiles files, Results results, Work work, boolean accepts) {
    if (hasNothingToCompare(session.summary(), results, work)) {
      return Optional.empty();
    }
    RepeatedJob job = new RepeatedJob(files, results.log(), work);
    StaleResults stale = job.compare(session, results, accepts, _ -> {});
    job.stamps.saveAdded(files.stamps());
    return stale.finding();
  }

  private static boolean hasNothingToCompare(JobSnapshot job, Results results, Work work) {
    return !work.hasFiles() || (job.done() == 0 && results.bytes() == 0);
  }

  private StaleResults compare(
      JobSession session, Results results, boolean accepts, Consumer<KeptItem> reader) {
    UndeclaredFiles undeclared =
        new UndeclaredFiles(files, work, stamps, explanation.survey(), latestEnd);
    StaleResults stale = new StaleResults(explanation, stamps, accepts);
    Consumer<List<KeptItem>> check =
        some -> {
          stale.add(some, undeclared.changesOf(some));
          some.forEach(reader);
        };
    judgeAll(check);
    if (!work.wantsOutput()) {
      // A killed run may have left results in the ledger. Their outputs are not yet in place.
      Uncollected.of(session, results).stream()
          .filter(ItemResult::done)
          .forEach(result -> judge(result, check));
      flush(check);
    }
    return stale;
  }

  private void note(ItemResult result) {
    latestEnd = Math.max(latestEnd, endOf(result));
    if (result.file().isThere()) {
      stamps.ownFiles().add(StampJournal.fingerprint(result.file().name()), 0);
      long version = stamps.get(Math.toIntExact(result.index()), StampJournal.OUTPUT);
      if (version != ItemRecord.NOT_WRITTEN) {
        outputs.put(outputKey(result), version);
      }
    }
  }

  /** Equal items share their output. */
  private long outputKey(ItemResult result) {
    return Fingerprint.add(work.cells().fingerprint(result.item()), result.file().name());
  }

  private static long endOf(ItemResult result) {
    return result.startedAt() + result.durationMillis();
  }

  private void judgeAll(Consumer<List<KeptItem>> reader) {
    log.doneResults(/* onlyWithFiles= */ false, result -> judge(result, reader));
    flush(reader);
  }

  private void judge(ItemResult result, Consumer<List<KeptItem>> reader) {
    batch.add(result);
    batchBytes += result.item().size() + result.output().size();
    if (batch.size() >= BATCH_ITEMS || batchBytes >= BATCH_BYTES) {
      flush(reader);
    }
  }

  private void flush(Consumer<List<KeptItem>> reader) {
    reader.accept(ParallelMap.apply(batch, this::decide));
    batch.clear();
    batchBytes = 0;
  }

  private KeptItem decide(ItemResult result) {
    int index = Math.toIntExact(result.index());
    ItemNumbering numbering = log.numbering();
    WorkItem item =
        new WorkItem(
            numbering.isInLedger(index) ? numbering.toLedger(index) : index, result.item());
    Identity same = new Identity(0, 0, 0);
    long written = stamps.get(index, StampJournal.OUTPUT);
    ItemRecord record =
        new ItemRecord(
            index,
            same,
            ItemRecord.Standing.DONE,
            result.startedAt(),
            name -> stamps.get(index, name),
            result.file().isThere() ? outputs.getOrDefault(outputKey(result), written) : written);
    Decision decision =
        Planner.decide(explanation.policy(), record, same, explanation.survey().stateOf(item));
    return new KeptItem(item, record, endOf(result), decision);
  }

  /** Returns the items of the current list that have ended, for a run that is given no input. */
  public static ItemCursor listIn(ResultLog log) {
    SortedMap<Long, Bytes> items = new TreeMap<>();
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
