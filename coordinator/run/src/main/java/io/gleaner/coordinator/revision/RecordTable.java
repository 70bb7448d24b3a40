package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.output.ResultOutput;
import io.gleaner.coordinator.plan.FingerprintIndex;
import io.gleaner.coordinator.plan.Identities;
import io.gleaner.coordinator.plan.ItemRecord;
import io.gleaner.coordinator.plan.ItemRecord.Standing;
import io.gleaner.coordinator.plan.LongColumn;
import io.gleaner.coordinator.store.DeliveredResults;
import io.gleaner.coordinator.store.LogRewriter;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.store.StampJournal;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import java.time.Duration;
import java.util.AbstractList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The records of a Job's items, oldest first. They join its log of results with its stamps; the
 * results stay on disk.
 */
final class RecordTable extends AbstractList<ItemRecord> {
  /** A worker takes no longer than this to skip an item. */
  private static final long MAX_SKIP_MILLIS = 50;

  private final ResultLog log;
  private final Stamps stamps;
  private final Work work;
  private final Identities identities = new Identities();
  private final LongColumn indexes = new LongColumn();
  private final LongColumn offsets = new LongColumn();
  private final LongColumn starts = new LongColumn();
  private final LongColumn ends = new LongColumn();
  private final BitSet failed = new BitSet();
  private final BitSet neverStarted = new BitSet();
  private final BitSet lost = new BitSet();
  private final BitSet large = new BitSet();
  private final BitSet superseded = new BitSet();
  private final BitSet doneIndexes = new BitSet();
  private final Map<Integer, ItemResult> unlogged = new HashMap<>();

  /** The index of the item that last wrote each output. */
  private final FingerprintIndex writers = new FingerprintIndex();

  /** The used cells of the items that have written an output, by their indexes. */
  private final LongColumn cellsOfWriters = new LongColumn();

  /** The outputs of the items that were not the last to write them. */
  private final Map<Integer, Long> earlierWriters = new HashMap<>();

  private long latestEnd;

  private RecordTable(ResultLog log, Stamps stamps, Work work) {
    this.log = log;
    this.stamps = stamps;
    this.work = work;
  }

  /** Reads the log, and adds the results that it lacks. Their indexes must be those of the log. */
  static RecordTable read(
      ResultLog log, Stamps stamps, Work work, List<ItemResult> further, StopToken stop) {
    RecordTable table = new RecordTable(log, stamps, work);
    log.read(
        0,
        entry -> {
          stop.goOnOrThrow(Duration.ZERO);
          ItemResult result = entry.outcome();
          if (result.done() || log.isNewest(entry)) {
            table.offsets.set(table.size(), entry.offset());
            table.lost.set(table.size(), ResultOutput.isLost(result));
            table.append(result);
          }
        });
    for (ItemResult result : further) {
      if (!table.doneIndexes.get(Math.toIntExact(result.index()))) {
        table.unlogged.put(table.size(), result);
        table.lost.clear(table.size());
        if (result.startedAt() == DeliveredResults.UNKNOWN_START) {
          stamps.put((int) result.index(), StampJournal.WITHOUT_RESULT, 1);
        }
        table.append(result);
      }
    }
    table.earlierWriters.forEach(table::shareOutput);
    return table;
  }

  /** An output that an equal item has written is as good as one's own. */
  private void shareOutput(int index, long path) {
    int last = writers.peek(path);
    if (cellsOfWriters.get(index) == cellsOfWriters.get(last)) {
      stamps.put(index, StampJournal.OUTPUT, stamps.get(last, StampJournal.OUTPUT));
    }
  }

  private void append(ItemResult result) {
    int index = Math.toIntExact(result.index());
    if (stamps.has(index, StampJournal.SUPERSEDED)) {
      superseded.set(index);
      return;
    }
    long output = result.file().isThere() ? StampJournal.fingerprint(result.file().name()) : 0;
    if (result.done()) {
      doneIndexes.set(index);
      noteOutput(index, result, output);
    }
    indexes.set(size(), index);
    starts.set(size(), work.hasFiles() ? result.startedAt() : 0);
    ends.set(size(), work.hasFiles() ? result.startedAt() + result.durationMillis() : 0);
    latestEnd = Math.max(latestEnd, result.startedAt() + result.durationMillis());
    failed.set(size(), !result.done() || stamps.doubts(index, result.startedAt()));
    neverStarted.set(size(), result.attempt() == 0);
    large.set(size(), result.large().isThere());
    // An item that the current ledger does not have has no number.
    long position =
        log.numbering().isInLedger(index) ? log.numbering().toLedger(index) : Integer.MAX_VALUE;
    identities.add(work.identify(new WorkItem(position, result.item()), output));
  }

  private void noteOutput(int index, ItemResult result, long path) {
    long version = stamps.get(index, StampJournal.OUTPUT);
    if (path == 0) {
      if (work.wantsOutput() && result.startedAt() != DeliveredResults.UNKNOWN_START) {
        stamps.put(index, StampJournal.OUTPUT, ItemRecord.NOT_WRITTEN);
      }
      return;
    }
    if (version == ItemRecord.UNKNOWN && work.comparesTimes() && looksSkipped(result)) {
      stamps.put(index, StampJournal.WITHOUT_RESULT, 1);
    }
    if (version != ItemRecord.NOT_WRITTEN && version != ItemRecord.OVERWRITTEN) {
      int before = writers.peek(path);
      cellsOfWriters.set(index, work.cells().fingerprint(result.item()));
      if (before != FingerprintIndex.ABSENT) {
        stamps.put(before, StampJournal.OUTPUT, ItemRecord.OVERWRITTEN);
        earlierWriters.put(before, path);
      }
      writers.add(path, index);
    }
  }

  /** Earlier releases did not record that they had skipped an item. */
  private static boolean looksSkipped(ItemResult result) {
    return result.outputSize() == 0
        && result.usage().cpuMillis() < 0
        && result.durationMillis() <= MAX_SKIP_MILLIS;
  }

  @Override
  public ItemRecord get(int at) {
    int index = logIndexOf(at);
    Standing standing =
        failed.get(at)
            ? (neverStarted.get(at) ? Standing.NEVER_STARTED : Standing.FAILED)
            : log.earlier().stands(index) ? Standing.DONE : Standing.GONE;
    return new ItemRecord(
        index,
        identities.get(at),
        standing,
        starts.get(at),
        name -> stamps.get(index, name),
        lost.get(at) ? ItemRecord.RESULT_LOST : stamps.get(index, StampJournal.OUTPUT));
  }

  @Override
  public int size() {
    return identities.size();
  }

  /** Returns the index in the log of a record's item. */
  int logIndexOf(int at) {
    return (int) indexes.get(at);
  }

  /** Returns when a record's last attempt began, in milliseconds since the epoch. */
  long startOf(int at) {
    return starts.get(at);
  }

  /** Returns when the last attempt of all ended. */
  long latestEnd() {
    return latestEnd;
  }

  /** Returns when a record's last attempt ended, in milliseconds since the epoch. */
  long endOf(int at) {
    return ends.get(at);
  }

  /** Returns the offset of a record's line in the log. */
  long offsetOf(int at) {
    return offsets.get(at);
  }

  ItemResult resultOf(int at) {
    ItemResult result = unlogged.get(at);
    return result != null ? result : log.at(offsetOf(at));
  }

  /** Writes a done record's result to another log, as that of the given item. */
  void copy(int at, LogRewriter to, WorkItem item) {
    if (large.get(at) || unlogged.containsKey(at)) {
      to.append(resultOf(at), item);
    } else {
      to.copy(log, offsetOf(at), item);
    }
  }

  /** Returns whether a record has a successful result that can still be read. */
  boolean isUsable(int at) {
    return !failed.get(at) && !lost.get(at);
  }

  /** Returns the indexes of the items that are done, whether or not they are listed. */
  BitSet doneIndexes() {
    return doneIndexes;
  }

  /** Returns the indexes of the results that a later one has replaced. */
  BitSet superseded() {
    return superseded;
  }

  FingerprintIndex writers() {
    return writers;
  }
}
