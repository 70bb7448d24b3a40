package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Timing;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Runs that mostly sleep, and so can be timed together. They start one after another, because
 * starting keeps the processors busy.
 */
final class OverlappingRuns {

  private static final long SECONDS_APART = 15;

  private final List<Runnable> unstarted = new ArrayList<>();

  /** Adds a run. The result starts all runs that have been added, and waits for this one. */
  Callable<Timing> add(Callable<Timing> run) {
    FutureTask<Timing> task = new FutureTask<>(run);
    unstarted.add(task);
    return () -> {
      startAll();
      return task.get();
    };
  }

  private void startAll() {
    ScheduledExecutorService threads = Executors.newScheduledThreadPool(unstarted.size());
    for (int at = 0; at < unstarted.size(); at++) {
      var _ = threads.schedule(unstarted.get(at), at * SECONDS_APART, TimeUnit.SECONDS);
    }
    unstarted.clear();
    threads.shutdown();
  }
}
