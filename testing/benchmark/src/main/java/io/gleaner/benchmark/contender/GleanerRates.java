package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.Goal;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.process.Running;
import io.gleaner.benchmark.watch.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Items a second of Gleaner's: of a fill, and of drains by workers that find all items waiting. The
 * second half counts.
 */
final class GleanerRates {
  private static final int FULL = 5_000_000;

  /** Some seconds' worth for a version that has a message for each item. */
  private static final int FULL_BEFORE = 200_000;

  private static final int COLLECTED = 3_000_000;
  private static final double NANOS = 1e9;
  private static final int WORKERS = 2;
  private static final double AS_GOOD = 0.95;
  private static final double MILLIS = 1e3;

  private final Site site;

  GleanerRates(Site site) {
    this.site = site;
  }

  Contender fill() {
    return new Contender(
        "Gleaner, fill",
        () -> {
          int items = site.some(FULL);
          try (GleanerJob job = new GleanerJob(site);
              RedisServer redis = site.redis();
              Running fill = job.fill(site.lines(items))) {
            Sample half =
                site.progress().filling(redis.filledOf(GleanerJob.NAME), items, List.of(fill));
            fill.await();
            return half;
          }
        });
  }

  /** With a handler that does nothing. */
  Contender drain() {
    return drain("Gleaner, 2 workers", site.gleaner(), FULL, WORKERS, site.java("NoOp"));
  }

  /** Of results that wait in the ledger. */
  Contender collect() {
    return new Contender(
        "Gleaner, results --results FILE",
        () -> {
          Path file = site.folder().resolve("results.jsonl");
          try (GleanerJob job = new GleanerJob(site)) {
            job.filled(site.lines(site.some(COLLECTED)));
            job.workers(WORKERS, site.java("NoOp"));
            job.awaitEnd();
            return timed(List.of("results", GleanerJob.NAME, "--results", file.toString()));
          } finally {
            Files.deleteIfExists(file);
          }
        });
  }

  /** Of a whole run with a handler that does nothing. */
  Contender run(String... options) {
    return new Contender(
        ("Gleaner, run -p 2 " + String.join(" ", options)).strip(),
        () -> {
          Path items = site.lines(site.some(COLLECTED));
          List<String> words = new ArrayList<>(List.of("run", "-p", "2", "-a", items.toString()));
          words.addAll(site.java("NoOp", options));
          return timed(words);
        });
  }

  private Sample timed(List<String> arguments) throws InterruptedException {
    List<String> command = new ArrayList<>(arguments);
    command.add(0, site.gleaner().toString());
    long began = System.nanoTime();
    site.complete("gleaner-" + arguments.get(0), command);
    return Sample.of(Column.RATE, site.some(COLLECTED) * NANOS / (System.nanoTime() - began));
  }

  /** With a program for each item, two at once. */
  Contender commands() {
    return new Contender(
        "Gleaner, worker -c 2, chunks of 32 as in run",
        () -> {
          int items = site.some(30_000);
          List<String> options = List.of("-c", "2", "--", "true");
          return drained(site.gleaner(), site.lines(items), items, 1, options, "--chunk=32");
        });
  }

  /** With a Python program that is started for each item. */
  Contender startedPerItem() throws IOException {
    return drain(
        "Gleaner, worker -c 2 --stdin, a new process an item",
        site.gleaner(),
        1_000,
        1,
        List.of("-c", "2", "--stdin", "--", site.python(), echo()));
  }

  /** With one long-lived Python program a slot. */
  Contender stream() throws IOException {
    return stream("Gleaner, a line at a time", site.gleaner(), 300_000);
  }

  /** The same with a program that asks for lines ahead. */
  Contender streamAhead() throws IOException {
    return stream("Gleaner, lines ahead", site.gleaner(), 1_000_000, "--ahead");
  }

  /** The same of another version. */
  Contender streamBefore(Path other) throws IOException {
    return stream("Gleaner " + site.commitBefore(), other, 100_000).times(5);
  }

  private Contender stream(String name, Path program, int full, String... more) throws IOException {
    List<String> options = new ArrayList<>(List.of("-c", "2", "--handler", "stream", "--"));
    options.addAll(List.of(site.python(), echo(), "--stream"));
    options.addAll(List.of(more));
    return drain(name + ", worker -c 2 --handler stream", program, full, 1, options);
  }

  private String echo() throws IOException {
    return site.resource("echo.py").toString();
  }

  private Contender drain(String name, Path program, int full, int workers, List<String> options) {
    return new Contender(
        name,
        () -> {
          int items = site.some(full);
          return drained(program, site.lines(items), items, workers, options);
        });
  }

  /** Items of 30 ms on a Redis that syncs so. */
  Contender synced(String policy) {
    return new Contender(
        "Gleaner, appendfsync " + policy,
        () -> {
          try (RedisServer redis = site.redis()) {
            redis.sync(policy);
            try {
              return sleeping(site.gleaner(), "30", 4, 6_000);
            } finally {
              redis.sync("always");
            }
          }
        });
  }

  /**
   * Items that each take so long, beside the rate at which nothing but them would take time, and
   * beside another version if there is one.
   *
   * @param slots of each of the two workers
   */
  Contender lasting(String millis, int slots, int full) {
    Contender contender =
        new Contender(
            millis + " ms",
            () -> {
              double rate =
                  sleeping(site.gleaner(), millis, slots, site.some(full)).figure(Column.RATE);
              double ideal = WORKERS * slots * MILLIS / Double.parseDouble(millis);
              Sample sample = Sample.of(Column.RATE, rate).and(Column.EFFICIENCY, rate / ideal);
              Optional<Path> other = site.before();
              if (other.isEmpty()) {
                return sample;
              }
              int fewer = site.some(Math.min(full, FULL_BEFORE));
              double before = sleeping(other.get(), millis, slots, fewer).figure(Column.RATE);
              return sample.and(Column.BEFORE, before).and(Column.GAIN, rate / before);
            });
    return site.before().isEmpty()
        ? contender
        : contender.goal(Column.GAIN, Goal.Kind.AT_LEAST, AS_GOOD);
  }

  private Sample sleeping(Path program, String millis, int slots, int items) throws Exception {
    // At least two for each slot, or the second half would have no begin.
    int enough = Math.max(2 * WORKERS * slots, items);
    List<String> options = site.java("Sleep", "-c", "" + slots);
    return drained(program, site.lines(enough, millis), enough, WORKERS, options);
  }

  private Sample drained(
      Path program, Path items, int count, int workers, List<String> options, String... ofFill)
      throws Exception {
    try (GleanerJob job = new GleanerJob(site, program);
        RedisServer redis = site.redis()) {
      job.filled(items, ofFill);
      job.workers(workers, options);
      Sample half =
          site.progress().draining(redis.leftOf(GleanerJob.NAME, count), count, job.workers());
      job.awaitEnd();
      return half;
    }
  }
}
