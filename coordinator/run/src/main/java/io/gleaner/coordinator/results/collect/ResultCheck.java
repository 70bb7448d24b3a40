package io.gleaner.coordinator.results.collect;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.results.place.ResultPlace;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.ResultPage;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/**
 * The one check of the promise of whole results. It compares the distinct items that a command's
 * destinations hold with those that had ended in the ledger when the check was created. Before it
 * reports any as missing, it fetches what this machine can see of the Job's other logs.
 */
public final class ResultCheck {
  private final JobSession session;
  private final Results results;
  private final BitSet ended;
  private final BitSet failed;

  /** Notes which items have ended. */
  public ResultCheck(JobSession session, Results results) {
    this.session = session;
    this.results = results;
    // In this order, an item that is retried in between does not seem to be done.
    this.failed = session.failedItems();
    this.ended = session.spec().discardsResults() ? new BitSet() : session.endedItems();
  }

  /** Returns what is missing, apart from the results that wait in the ledger. */
  public ResultGap findLost() {
    return find(/* waitingIsMissing= */ false);
  }

  /** Returns what is missing, for a reader that will not fetch any more from the ledger. */
  public ResultGap findMissing() {
    return find(/* waitingIsMissing= */ true);
  }

  private ResultGap find(boolean waitingIsMissing) {
    BitSet waiting = new BitSet();
    BitSet lost = lacking();
    boolean waitingHasOutput = !lost.isEmpty() && findWaiting(lost, waiting, waitingIsMissing);
    // A collector records its place and logs a result before it discards that, so read these last.
    List<ResultPlace> places = ResultPlace.of(session);
    lost.andNot(waiting);
    ResultLog log = results.log();
    if (!lost.isEmpty() || !results.lackingEarlier().isEmpty()) {
      log.revalidate();
      log.refresh();
      try (OtherLogs others = new OtherLogs(results)) {
        // Results that standard output already has would be printed twice.
        others.addNew(
            places.stream().filter(it -> !results.place().continuesOutputOf(it)).toList());
      }
      // An item may have failed or been retried since the first look.
      failed.or(session.failedItems());
      ended.and(session.endedItems());
      lost = lacking();
      waiting.and(lost);
      lost.andNot(waiting);
    }
    if (!waitingIsMissing) {
      waiting.clear();
    }
    BitSet lostInLog = log.numbering().toLog(lost);
    lostInLog.or(results.lackingEarlier());
    BitSet forgotten = new BitSet();
    BitSet failedInLog = log.numbering().toLog(failed);
    lostInLog.stream()
        .filter(index -> !failedInLog.get(index) && !log.hasLostOutput(index))
        .forEach(forgotten::set);
    ResultGap gap =
        new ResultGap(
            session.job(),
            log.file().toAbsolutePath(),
            lostInLog,
            forgotten,
            lostInLog.stream().anyMatch(log::hasLostOutput),
            log.numbering().toLog(waiting),
            places,
            excuse(lostInLog, places, waitingHasOutput, log.numbering().toLog(waiting)));
    results.setIncomplete(!gap.isEmpty());
    results.place().lacks(lostInLog.cardinality());
    return gap;
  }

  private BitSet lacking() {
    return results.lacking(ended, failed);
  }

  /** Finds the items whose results wait in the ledger, and returns whether any has an output. */
  private boolean findWaiting(BitSet wanted, BitSet waiting, boolean needsOutputs) {
    JobSnapshot job = session.summary();
    if (!needsOutputs && job.resultsFrom() == 0 && wanted.cardinality() <= job.waitingResults()) {
      // No result has left the ledger, which spares reading them all.
      waiting.or(wanted);
      return false;
    }
    boolean hasOutput = false;
    for (OptionalLong from = OptionalLong.of(0); from.isPresent(); ) {
      long first = from.getAsLong();
      ResultPage page = session.read(ledger -> ledger.results(first, Collector.PAGE_BYTES));
      for (Iterator<ItemResult> some = page.stream().iterator(); some.hasNext(); ) {
        ItemResult result = some.next();
        int index = Math.toIntExact(result.index());
        if (wanted.get(index)) {
          waiting.set(index);
          hasOutput |= result.outputSize() > 0;
        }
      }
      from = page.rest();
    }
    return hasOutput && needsOutputs;
  }

  private ResultGap.Excuse excuse(
      BitSet lost, List<ResultPlace> places, boolean waitingHasOutput, BitSet waiting) {
    ResultLog log = results.log();
    int count = lost.cardinality();
    if (waiting.isEmpty() && log.beganWithoutLog() && count <= log.deliveredWithoutLog()) {
      return ResultGap.Excuse.FIRST_RELEASE;
    }
    if (!results.lacksOnlyOutput(lost)
        || !results.lacksOnlyOutput(waiting)
        || waitingHasOutput
        || lost.stream().anyMatch(log::hasLostOutput)) {
      return ResultGap.Excuse.NONE;
    }
    List<ResultPlace> holders =
        places.stream()
            .filter(place -> count > (place.isAt(log.file()) ? place.lacked() : 0))
            .toList();
    // Any others are where a release before 0.4.0 has put them, and may have any output.
    if (holders.stream().mapToLong(ResultPlace::collected).sum() < count) {
      return ResultGap.Excuse.NONE;
    }
    List<ResultPlace> withOutput = holders.stream().filter(ResultPlace::hasOutput).toList();
    if (withOutput.isEmpty()) {
      return ResultGap.Excuse.EMPTY;
    }
    return withOutput.stream().allMatch(results.place()::continuesOutputOf)
        ? ResultGap.Excuse.PRINTED
        : ResultGap.Excuse.NONE;
  }
}
