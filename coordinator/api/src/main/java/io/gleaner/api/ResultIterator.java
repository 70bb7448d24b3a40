package io.gleaner.api;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.plan.ItemNumbering;
import io.gleaner.coordinator.store.ResultCursor;
import io.gleaner.coordinator.store.ResultLog;
import io.gleaner.ledger.ItemResult;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.jspecify.annotations.Nullable;

/**
 * Follows a Job's log of results for a caller's stream.
 *
 * <p>The log is read on another thread, because an interrupt of a reading thread closes the file,
 * which the collector shares.
 */
final class ResultIterator implements Iterator<Result> {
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
  private @Nullable Future<List<Result>> reading;
  private Iterator<Result> batch = Collections.emptyIterator();
  private boolean ended;

  private ResultIterator(Source source, boolean inInputOrder) {
    this.source = source;
    this.inInputOrder = inInputOrder;
  }

  static Stream<Result> stream(Source source, boolean inInputOrder) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(
            new ResultIterator(source, inInputOrder), Spliterator.ORDERED | Spliterator.NONNULL),
        false);
  }

  @Override
  @SuppressWarnings("UnusedException") // Only the wrapper is dropped.
  public boolean hasNext() {
    if (!batch.hasNext() && !ended) {
      if (reading == null) {
        reading = Background.begin("gleaner-results", this::readBatch);
      }
      try {
        batch = reading.get().iterator();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new JobException("Interrupted while waiting for the next result.", e);
      } catch (ExecutionException e) {
        Throwable cause = Objects.requireNonNull(e.getCause());
        throw cause instanceof IllegalStateException
            ? new IllegalStateException(cause.getMessage(), cause)
            : new JobException(
                String.valueOf(cause.getMessage()),
                cause instanceof JobException ? Objects.requireNonNull(cause.getCause()) : cause);
      }
      reading = null;
      ended = !batch.hasNext();
    }
    return batch.hasNext();
  }

  @Override
  public Result next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return batch.next();
  }

  /** Waits for more results. Returns none after the last one, or throws why the run has stopped. */
  private List<Result> readBatch() throws InterruptedException {
    while (true) {
      Task writer = source.writer();
      boolean finished = writer.isDone();
      List<ItemResult> results = readAvailable(finished);
      if (!results.isEmpty()) {
        return withErrorOutput(results);
      }
      if (finished) {
        var _ = writer.await(Duration.ZERO);
        return List.of();
      }
      var _ = writer.join(POLL_INTERVAL);
    }
  }

  private List<Result> withErrorOutput(List<ItemResult> results) {
    Set<Long> failed =
        results.stream()
            .filter(it -> !it.done())
            .map(ItemResult::index)
            .collect(Collectors.toSet());
    Map<Long, String> tails = failed.isEmpty() ? Map.of() : source.errorOutput(failed);
    return results.stream()
        .map(it -> new Result(it, it.done() ? "" : tails.getOrDefault(it.index(), "")))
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
