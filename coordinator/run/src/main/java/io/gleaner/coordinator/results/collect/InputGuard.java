package io.gleaner.coordinator.results.collect;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import io.gleaner.coordinator.input.Spool;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.collect.ReplacedFiles.Kept;
import io.gleaner.coordinator.results.output.InputIndex;
import io.gleaner.coordinator.results.output.OutputOwners;
import io.gleaner.coordinator.results.output.OutputRecords;
import io.gleaner.coordinator.results.output.PathKeys;
import io.gleaner.coordinator.results.output.PlacedFiles;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.disk.TreeVersion;
import io.gleaner.item.Bytes;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.ResultPage;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Protects the inputs of items from the outputs of others. It knows the items of the list, or, in a
 * process without the list, those that are stored or have a result. As long as there may be more,
 * it keeps each replaced file that the Job has not written, and puts it back if it turns out to be
 * an input.
 */
final class InputGuard {
  static final String REPLACES_INPUT =
      "it would replace %s, which is the input of another item. Choose another --output";
  private static final String INPUT_WAS_REPLACED =
      "its input %s was replaced by the output of another item for a while, and has been put back. Choose another --output";

  private final JobSession session;
  private final OutputRecords records;
  private final OutputOwners owners;
  private final ResultLog log;
  private final @Nullable ReplacedFiles replaced;
  private @Nullable InputIndex ofResults;
  private long logOffset;
  private long ledgerPosition;
  private boolean hasReadLedger;

  InputGuard(JobSession session, OutputRecords records) {
    this.session = session;
    this.records = records;
    this.owners = records.owners();
    this.log = records.log();
    this.replaced =
        records.replacedFiles().map(list -> new ReplacedFiles(list, session.uid())).orElse(null);
  }

  /** Notes that the ledger may have new results. */
  void beginPage() {
    hasReadLedger = false;
  }

  /** Returns whether a path is the input of a known item whose work differs from this item's. */
  boolean isInputOfOther(Path path, Bytes item) {
    if (owners.hasList()) {
      return owners.isInputOfOther(path, item);
    }
    InputIndex index = readLog();
    OptionalLong from = hasReadLedger ? OptionalLong.empty() : OptionalLong.of(ledgerPosition);
    hasReadLedger = true;
    while (from.isPresent()) {
      ResultPage page = Collector.read(session, from.getAsLong());
      page.stream()
          .forEach(result -> {
            index.add(new WorkItem(result.index(), result.item()));
            ledgerPosition = result.number() + 1;
          });
      from = page.rest();
    }
    return index.isInputOfOther(path, item);
  }

  private InputIndex indexOfStoredList() {
    InputIndex index = owners.newInputIndex();
    AtomicLong position = new AtomicLong();
    Predicate<Bytes> add =
        item -> {
          index.add(new WorkItem(position.getAndIncrement(), item));
          return true;
        };
    records.storedList().ifPresent(file -> Spool.peek(file, add));
    return index;
  }

  private InputIndex readLog() {
    InputIndex index = ofResults == null ? indexOfStoredList() : ofResults;
    ofResults = index;
    logOffset =
        log.read(
            logOffset,
            entry -> {
              if (log.earlier().stands(entry.outcome().index())) {
                index.add(itemOf(entry.outcome()));
              }
            });
    return index;
  }

  /** Keeps what {@code from} is about to replace, if an item that is still unknown may read it. */
  void keepIfInDoubt(Path from, Path to, Bytes item) throws IOException {
    if (replaced == null
        || !Files.exists(to, NOFOLLOW_LINKS)
        || Files.isDirectory(to, NOFOLLOW_LINKS)
        || owners.isOwned(to)) {
      return;
    }
    PlacedFiles placed = records.rules().placed();
    boolean isOwn = placed != null && placed.versionOf(to) == TreeVersion.of(to);
    // The list may have become whole since the caller asked whether the file is an input.
    boolean isNoInput = isOwn || (owners.knowsWholeList() && !owners.isInputOfOther(to, item));
    if (!isNoInput && !TreeVersion.haveEqualContent(from, to)) {
      replaced.keep(from, to, item);
    }
  }

  /**
   * Puts back the kept files that have turned out to be inputs, and fails the items that have
   * written or read them. The other files are deleted if all items are known.
   *
   * @param collect logs the results that wait in the ledger
   */
  void settle(Runnable collect) {
    if (replaced == null || replaced.read().isEmpty()) {
      return;
    }
    JobSnapshot job = session.summary();
    boolean hasWholeList = owners.knowsWholeList();
    collect.run();
    InputIndex index = readLog();
    List<Kept> inputs =
        replaced.read().stream()
            .filter(it ->
                owners.isInputOfOther(it.original(), it.writer())
                    || index.isInputOfOther(it.original(), it.writer()))
            .toList();
    if (!inputs.isEmpty()) {
      // The items fail first, so that a crash in between cannot leave them done.
      session.retract(retractions(inputs, index));
      inputs.forEach(replaced::restore);
      collect.run();
    }
    if (hasWholeList || hasLoggedAllItems(job)) {
      replaced.discardAll();
    }
  }

  private boolean hasLoggedAllItems(JobSnapshot job) {
    if (job.total() < 0 || job.unfinished() > 0) {
      return false;
    }
    BitSet ended = log.numbering().toLog(session.endedItems());
    return log.lacking(ended, ended).isEmpty();
  }

  private List<LedgerRequest.Retract> retractions(List<Kept> inputs, InputIndex index) {
    PathKeys keys = new PathKeys();
    Map<Bytes, String> writers = new HashMap<>();
    Map<Long, String> readers = new HashMap<>();
    for (Kept kept : inputs) {
      writers.put(kept.writer(), REPLACES_INPUT.formatted(kept.original()));
      readers.put(keys.of(kept.original()), INPUT_WAS_REPLACED.formatted(kept.original()));
    }
    List<LedgerRequest.Retract> requests = new ArrayList<>();
    log.doneResults(
        /* onlyWithFiles= */ false,
        result -> {
          WorkItem item = itemOf(result);
          String error =
              writers.containsKey(item.body())
                  ? writers.get(item.body())
                  : index
                      .keysOf(item)
                      .mapToObj(readers::get)
                      .filter(Objects::nonNull)
                      .findFirst()
                      .orElse(null);
          if (error != null && log.numbering().isInLedger(result.index())) {
            requests.add(new LedgerRequest.Retract(0, item, result.startedAt(), error));
          }
        });
    return requests;
  }

  private WorkItem itemOf(ItemResult logged) {
    return new WorkItem(log.numbering().toLedger(logged.index()), logged.item());
  }

  /** Says where replaced files are still kept. */
  void report() {
    List<Kept> kept = replaced == null ? List.of() : replaced.read();
    if (!kept.isEmpty()) {
      session.tell(
          "outputs have replaced %s that later items may read. The old content is kept until all items are known, for example in %s."
              .formatted(Texts.count(kept.size(), "file"), kept.get(0).copy()));
    }
  }
}
