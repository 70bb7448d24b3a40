package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.spi.ResultBatches;
import io.gleaner.coordinator.store.ResultCursor;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.ledger.ItemResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Reads a Job's results from its log, while another thread may still be writing that. */
final class LoggedResults implements ResultBatches {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(20);

  private static final int MAX_BATCH_RESULTS = 4096;

  private static final int MAX_BATCH_BYTES = 4 << 20;

  /** Where the results come from. */
  interface Source {
    /** Returns the log, or null if it is not open yet. Throws if the handle is closed. */
    @Nullable ResultLog log();

    /** Returns the task that currently adds to the log. */
    Task writer();

    /** Returns the end of the standard error of each of these failed items, by index. */
    Map<Long, String> errorOutput(Set<Long> indexes);
  }

  private final Source source;
  private final boolean inInputOrder;
  private @Nullable ResultCursor cursor;

  LoggedResults(Source source, boolean inInputOrder) {
    this.source = source;
    this.inInputOrder = inInputOrder;
  }

  /** Waits for more results. Returns none after the last one, or throws why the run has stopped. */
  @Override
  public List<Entry> next() throws InterruptedException {
    while (true) {
      Task writer = source.writer();
      boolean finished = writer.isDone();
      List<ItemResult> results = readAvailable(finished);
      if (!results.isEmpty()) {
        return withErrorOutput(results);
      }
      if (finished) {
        writer.await(Duration.ZERO);
        return List.of();
      }
      writer.join(POLL_INTERVAL);
    }
  }

  private List<Entry> withErrorOutput(List<ItemResult> results) {
    Set<Long> failed =
        results.stream()
            .filter(it -> !it.done())
            .map(ItemResult::index)
            .collect(Collectors.toSet());
    Map<Long, String> tails = failed.isEmpty() ? Map.of() : source.errorOutput(failed);
    return results.stream()
        .map(it -> new Entry(it, it.done() ? "" : tails.getOrDefault(it.index(), "")))
        .toList();
  }

  /** Reads the error output of failed items from the ledger, as the log does not keep it. */
  static Map<Long, String> errorOutput(JobSession session, ResultLog log, Set<Long> indexes) {
    ItemNumbering numbering = log.numbering();
    return indexes.stream()
        .filter(numbering::isInLedger)
        .collect(
            Collectors.toMap(
                index -> index, index -> session.errorTail(numbering.toLedger(index))));
  }

  private List<ItemResult> readAvailable(boolean finished) {
    ResultLog log = source.log();
    if (log == null) {
      return List.of();
    }
    if (cursor == null) {
      cursor = new ResultCursor(log, inInputOrder);
    }
    List<ItemResult> results = new ArrayList<>();
    long bytes = 0;
    while (results.size() < MAX_BATCH_RESULTS && bytes < MAX_BATCH_BYTES) {
      ItemResult result = cursor.next(finished);
      if (result == null) {
        break;
      }
      results.add(result);
      bytes += result.item().size() + result.output().size();
    }
    return results;
  }
}
