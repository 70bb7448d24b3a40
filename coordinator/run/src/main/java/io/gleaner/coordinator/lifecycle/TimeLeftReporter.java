package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.coordinator.items.order.OrderFile;
import io.gleaner.coordinator.items.order.SortedItems;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.coordinator.watch.statistics.WeightedEstimate;
import io.gleaner.ledger.ItemResult;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReading.LeasedItem;
import io.gleaner.ledger.LedgerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import org.jspecify.annotations.Nullable;

/**
 * Keeps an estimate of a sorted Job's time left in the ledger. Only the leader has the weights, and
 * every display reads the estimate from there.
 */
final class TimeLeftReporter implements AutoCloseable {
  private static final Duration INTERVAL = Duration.ofSeconds(1);
  private static final Duration MAX_EXTRA_PAUSE = Duration.ofSeconds(10);
  private static final Duration LONGEST_ESTIMATE = Duration.ofDays(1_000);
  private static final Duration SORT_POLL_INTERVAL = Duration.ofMillis(100);
  private static final int MAX_SAMPLES_PER_ROUND = 1_000;
  private static final int MAX_LEASED_ITEMS = 10_000;

  private final JobSession session;
  private final SortedItems items;
  private final BlockingQueue<Sample> samples = new ArrayBlockingQueue<>(MAX_SAMPLES_PER_ROUND);
  private final StopSignal closed = new StopSignal();
  private @Nullable Thread thread;

  private TimeLeftReporter(JobSession session, SortedItems items) {
    this.session = session;
    this.items = items;
  }

  /** Starts reporting, or returns null for an unsorted input. Call it before collecting begins. */
  static @Nullable TimeLeftReporter start(JobSession session, ItemSource input, Results results) {
    if (!(input instanceof SortedItems sorted)) {
      return null;
    }
    TimeLeftReporter reporter = new TimeLeftReporter(session, sorted);
    results.tell(reporter::sample);
    // The run's main loop reports a failure of the ledger.
    reporter.thread = Background.run("time-left", reporter::run, error -> {});
    return reporter;
  }

  private void sample(ItemResult result) {
    if (result.done()) {
      samples.offer(new Sample(result.index(), result.durationMillis()));
    }
  }

  private void run() {
    while (!items.isSorted()) {
      closed.goOnOrThrow(SORT_POLL_INTERVAL);
    }
    try (OrderFile order = items.inStartOrder()) {
      WeightedEstimate estimate =
          new WeightedEstimate(order.input().items(), order::weight, order.hasSeconds());
      long began;
      do {
        began = System.nanoTime();
        report(estimate);
        // A round is slow for millions of items, so the pause grows with it.
      } while (closed.pause(
          INTERVAL.plusNanos(
              Math.min(9 * (System.nanoTime() - began), MAX_EXTRA_PAUSE.toNanos()))));
    }
  }

  private void report(WeightedEstimate estimate) {
    List<Sample> finished = new ArrayList<>();
    samples.drainTo(finished);
    finished.forEach(sample -> estimate.finished(sample.index(), sample.millis()));
    estimate.setEnded(session.read(LedgerReading::settled));
    List<LeasedItem> leased = session.read(ledger -> ledger.leasedItems(MAX_LEASED_ITEMS));
    JobSnapshot job = session.summary();
    Map<Long, Long> running = new HashMap<>();
    leased.forEach(item -> running.merge(item.index(), job.now() - item.grantedAt(), Math::max));
    long byRateLimit = job.waiting() * (job.spec().stepMicros() / 1000);
    long millis = Math.max(byRateLimit, estimate.millisLeft(job.filled(), running, job.running()));
    long shown = millis > LONGEST_ESTIMATE.toMillis() ? 0 : millis;
    if (shown != job.estimatedMillis()) {
      session.asLeader(token -> new LedgerRequest.Estimate(token, shown));
    }
  }

  @Override
  public void close() {
    closed.request();
    Background.join(thread, INTERVAL);
  }

  private record Sample(long index, long millis) {}
}
