package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.items.fill.BacklogFeeder;
import io.gleaner.coordinator.items.fill.Filler;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.results.collect.Collector;
import io.gleaner.coordinator.results.collect.CollectorPace;
import io.gleaner.coordinator.results.output.Results;
import io.gleaner.ledger.JobSnapshot;
import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Moves a run's items in and its results out while a {@link PollingLoop} runs the workers.
 * Background threads publish the items, check for lost ones, keep the backlog, and collect and
 * print the results.
 */
public final class ItemFlow {
  private static final Duration FEEDER_TIMEOUT = Duration.ofSeconds(2);

  private final JobSession session;
  private final PollingLoop loop;
  private final StopSignal stop;
  private @Nullable BacklogFeeder feeder;
  private volatile @Nullable Thread feeding;
  private volatile @Nullable Thread filling;
  private volatile boolean filled;

  /** Creates a flow without starting it. {@code stop} is the loop's own signal. */
  public ItemFlow(JobSession session, PollingLoop loop, StopSignal stop) {
    this.session = session;
    this.loop = loop;
    this.stop = stop;
  }

  /** Makes {@link #run} keep a backlog, for items that differ in their needs. */
  void feedWith(BacklogFeeder items) {
    feeder = items;
  }

  /**
   * Fills the Job, runs its workers, and collects and prints its results, until the Job ends or the
   * run is stopped. The caller must not use {@code results} meanwhile. An error from any of these
   * steps is thrown after all workers have ended.
   */
  public RunEnd run(Filler items, Results results, WorkerPool workers) {
    loop.lead(items::total);
    StopSignal over = new StopSignal();
    Collector collector = new Collector(session, results, loop::failed);
    items.whenDeclared(() -> declared(over));
    filling = Background.run("filler", () -> fill(items, over), loop::failed);
    collector.start(
        new CollectorPace(
            () -> withoutResult(items, results),
            () -> loop.seen().stream().anyMatch(job -> job.total() >= 0)));
    JobSnapshot end;
    try {
      end = loop.watch(workers);
    } finally {
      over.request();
      collector.stop();
      Background.join(feeding, FEEDER_TIMEOUT);
      if (filled) {
        Background.join(filling, Duration.ZERO);
      }
    }
    return new RunEnd(end, collector.finish(stop));
  }

  /** Estimates how many items have no result yet. The ledger knows that only for a sealed Job. */
  private long withoutResult(Filler items, Results results) {
    return loop.seen().stream()
        .filter(job -> job.total() >= 0)
        .mapToLong(job -> job.total() - job.done() - job.failed())
        .findAny()
        .orElseGet(() -> items.itemsRead() - results.next());
  }

  /** Lets workers start. If there is a backlog, they wait until it has the first items in order. */
  private void declared(StopToken over) {
    BacklogFeeder items = feeder;
    if (items == null) {
      loop.ready();
      return;
    }
    feeding = Background.run("backlog", () -> items.feed(over, loop::backlogChanged), loop::failed);
  }

  private void fill(Filler items, StopToken over) {
    if (items.fill(true).complete()) {
      filled = true;
      items.audit(over);
    }
  }

  /**
   * Interrupts the filler, whose stop token must already say to stop, and waits for it.
   *
   * @param timeout how long to wait, or zero for no limit
   */
  public void endFiller(Duration timeout) {
    if (filling != null) {
      filling.interrupt();
      Background.join(filling, timeout);
    }
  }

  /** Waits until the filler has noticed its stop token. It may be waiting for its input. */
  void awaitFiller() {
    Background.join(filling, Duration.ZERO);
  }
}
