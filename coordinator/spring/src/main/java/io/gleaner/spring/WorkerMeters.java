package io.gleaner.spring;

import io.gleaner.api.JobSummary;
import io.gleaner.api.WorkerListener;
import io.gleaner.api.WorkerState;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.Timer;
import java.time.Duration;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;

/**
 * Keeps the meters of the workers with one pattern. No meter has a Job's name, because a service
 * may submit thousands. All exist from the start, so that an alert sees the first failure as a
 * rise.
 */
final class WorkerMeters implements WorkerListener {
  private static final String PREFIX = "gleaner.service.";
  private static final String STANDSTILLS = "standstills";
  private static final String STANDSTILLS_MEANING = "Jobs that stand still";

  private final MeterRegistry registry;
  private final Tags tags;
  private final Counter itemsDone;
  private final Counter itemsFailed;
  private final Counter attemptsFailed;
  private final Counter jobsComplete;
  private final Counter jobsFailed;
  private final Timer durations;

  WorkerMeters(MeterRegistry registry, String pattern, WorkerLifecycle workers) {
    this.registry = registry;
    tags = Tags.of("pattern", pattern);
    itemsDone = counter("items.done", "Items that have succeeded");
    itemsFailed = counter("items.failed", "Items that have become dead letters");
    attemptsFailed = counter("attempts.failed", "Attempts that have failed");
    jobsComplete = counter("jobs.complete", "Jobs that have become complete");
    jobsFailed = counter("jobs.failed", "Jobs that have failed");
    durations =
        Timer.builder(PREFIX + "attempts.duration")
            .description("How long the handler took for attempts that succeeded or failed")
            .tags(tags)
            .register(registry);
    gauge(
        STANDSTILLS,
        STANDSTILLS_MEANING,
        workers,
        all ->
            states(all, pattern)
                .flatMap(it -> it.standstills().keySet().stream())
                .distinct()
                .count());
    gauge(
        "disconnected",
        "1 while the worker cannot use RabbitMQ or Redis, and otherwise 0",
        workers,
        all ->
            states(all, pattern).anyMatch(it -> it.phase() == WorkerState.Phase.DISCONNECTED)
                ? 1
                : 0);
  }

  /** Counts the submitted Jobs that no worker matches, under a tag that cannot be a pattern. */
  static void addUnmatchedJobs(MeterRegistry registry, ClientBeans clients) {
    Gauge.builder(
            PREFIX + STANDSTILLS,
            clients,
            all -> all.created().stream().mapToInt(it -> it.standstills().size()).sum())
        .description(STANDSTILLS_MEANING)
        .tag("pattern", "(no worker)")
        .register(registry);
  }

  private Counter counter(String name, String description) {
    return Counter.builder(PREFIX + name).description(description).tags(tags).register(registry);
  }

  private void gauge(
      String name,
      String description,
      WorkerLifecycle workers,
      ToDoubleFunction<WorkerLifecycle> value) {
    // Two beans with the same pattern share their meters.
    if (registry.find(PREFIX + name).tags(tags).gauge() == null) {
      Gauge.builder(PREFIX + name, workers, value)
          .description(description)
          .tags(tags)
          .register(registry);
    }
  }

  private static Stream<WorkerState> states(WorkerLifecycle all, String pattern) {
    return all.workers().stream()
        .filter(it -> it.pattern().equals(pattern))
        .flatMap(it -> it.state().stream());
  }

  @Override
  public void itemSucceeded(String job, Duration duration) {
    durations.record(duration);
    itemsDone.increment();
  }

  @Override
  public void attemptFailed(String job, Duration duration) {
    durations.record(duration);
    attemptsFailed.increment();
  }

  @Override
  public void itemFailed(String job) {
    itemsFailed.increment();
  }

  @Override
  public void jobEnded(JobSummary end) {
    (end.state() == JobSummary.State.COMPLETE ? jobsComplete : jobsFailed).increment();
  }
}
