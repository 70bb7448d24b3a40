package io.gleaner.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.api.Job;
import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.WorkHandler;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tag;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

class WorkerMetersIT extends ServiceFixture {
  private static final String PREFIX = "gleaner.service.";
  private static final String NO_WORKER = "(no worker)";

  private static final WorkHandler REFUSES_BAD =
      (work, item) -> {
        if (item.text().equals("bad")) {
          throw new IOException("This item is bad.");
        }
        return Bytes.EMPTY;
      };

  private MeterRegistry startWithWorker() {
    return start(context ->
            addWorker(context, "exports", it -> it.worker("export-*").handler(REFUSES_BAD)))
        .getBean(MeterRegistry.class);
  }

  private static List<Meter> meters(MeterRegistry registry) {
    return registry.getMeters().stream()
        .filter(it -> it.getId().getName().startsWith(PREFIX))
        .filter(it -> !Objects.equals(it.getId().getTag("pattern"), NO_WORKER))
        .toList();
  }

  /** Returns each meter's value, which for a timer is its count. */
  private static Map<String, Integer> values(MeterRegistry registry) {
    return meters(registry).stream()
        .collect(
            Collectors.toMap(
                it -> it.getId().getName().substring(PREFIX.length()),
                it -> (int) it.measure().iterator().next().getValue()));
  }

  @Test
  void theMetersStartAtZeroAndCountAllJobsUnderThePattern() {
    MeterRegistry registry = startWithWorker();
    await(() -> values(registry).values().stream().allMatch(value -> value == 0));
    assertThat(values(registry)).hasSize(8);

    submit("export-1", 3);
    outside
        .job("export-2")
        .items(List.of("good", "bad"))
        .maxAttempts(2)
        .retryDelay(Duration.ofMillis(10))
        .submit();

    Map<String, Integer> expected =
        Map.of(
            "items.done", 4,
            "items.failed", 1,
            "attempts.failed", 2,
            "attempts.duration", 6,
            "jobs.complete", 1,
            "jobs.failed", 1,
            "standstills", 0,
            "disconnected", 0);
    await(() -> values(registry).equals(expected));
    assertThat(meters(registry))
        .allMatch(it -> it.getId().getTags().equals(List.of(Tag.of("pattern", "export-*"))));
  }

  private static double standstills(MeterRegistry registry, String pattern) {
    return registry.get(PREFIX + "standstills").tag("pattern", pattern).gauge().value();
  }

  @Test
  void aJobThatNoWorkerMatchesIsAStandstillUntilOneDoes() {
    MeterRegistry registry = startWithUnmatchedJob().getBean(MeterRegistry.class);
    await(() -> standstills(registry, NO_WORKER) == 1);

    outside.worker(JOB).handler(REFUSES_BAD).start();

    await(() -> standstills(registry, NO_WORKER) == 0);
  }

  @Test
  void aStandstillShowsForAsLongAsItLasts() {
    MeterRegistry registry = startWithWorker();

    Job job =
        outside
            .job(JOB)
            .items(List.of("bad"))
            .maxAttempts(2)
            .retryDelay(Duration.ofMinutes(5))
            .submit();

    await(() -> registry.get(PREFIX + "attempts.failed").counter().count() == 1);
    redis.tell("CONFIG SET maxmemory 1");

    await(() -> standstills(registry, "export-*") == 1);
    redis.tell("CONFIG SET maxmemory 0");
    job.delete();
    await(() -> standstills(registry, "export-*") == 0);
  }
}
