package io.gleaner.benchmark.contender;

import static io.gleaner.benchmark.contender.ServerPrograms.JOB;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.Running;
import io.gleaner.benchmark.servers.QuorumQueue;
import io.gleaner.benchmark.servers.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;

/** Fills and drains a queue in RabbitMQ, beside RabbitMQ's own load generator PerfTest. */
final class QueueRates {
  private static final int CHUNKED_ITEMS = 5_000_000;
  private static final int SINGLE_ITEMS = 200_000;
  private static final int REPORTED_ITEMS = 1_000_000;
  private static final int ITEM_BYTES = 64;
  private static final String QUEUE = "benchmark.perftest";

  private final Site site;

  QueueRates(Site site) {
    this.site = site;
  }

  List<Workload> fill() {
    return workloads("items published", "PerfTest, at most 4,000 unconfirmed", /* drain= */ false);
  }

  List<Workload> drain() {
    return workloads(
        "items consumed", "PerfTest, prefetch 500, one acknowledgement for 100", /* drain= */ true);
  }

  /** Returns why PerfTest cannot run, if it cannot. */
  static Optional<String> missingPerfTest(Site site) {
    return Files.isDirectory(site.built("perftest"))
        ? site.missingServers()
        : Optional.of("PerfTest has not been fetched");
  }

  /** Returns the beginning of a command line that runs PerfTest on an existing queue. */
  static String perfTestLine(Site site, String queue) {
    return "java -cp '%s/*' com.rabbitmq.perf.PerfTest -h \"$GLEANER_BROKER\" -p -u %s "
        .formatted(site.built("perftest"), queue);
  }

  private List<Workload> workloads(String what, String peer, boolean drain) {
    Optional<String> missing = missingPerfTest(site);
    return List.of(
        Workload.of(
            REPORTED_ITEMS,
            what + ", one in each message (`--chunk 0`)",
            site.gleaners(
                site.missingServers(),
                each -> gleaner(each, site.size(SINGLE_ITEMS), "--chunk 0", drain)),
            new Contender(peer, missing, () -> perfTest(drain))),
        Workload.of(
            REPORTED_ITEMS,
            what + ", 512 in each message",
            site.gleaners(
                site.missingServers(),
                each -> gleaner(each, site.size(CHUNKED_ITEMS), "--chunk 512", drain))));
  }

  private Timing gleaner(Checkout checkout, int items, String options, boolean drain)
      throws Exception {
    Path list = site.folder().resolve("equal-items-" + items);
    if (!Files.exists(list)) {
      Files.write(list, Collections.nCopies(items, "x".repeat(ITEM_BYTES)));
    }
    try (ServerPrograms programs = new ServerPrograms(site, checkout);
        RedisServer redis = new RedisServer(site.ledger())) {
      Running fill =
          programs.gleaner(
              "fill",
              "-a %s --max-waiting-results 16GiB %s".formatted(list.getFileName(), options));
      if (!drain) {
        return secondHalf(programs, () -> redis.published(JOB), items);
      }
      fill.await();
      String handler = "--handler-classpath '%s'".formatted(site.built("classes"));
      programs.gleaner("worker", handler);
      programs.gleaner("worker", handler);
      return secondHalf(programs, () -> redis.done(JOB), items);
    }
  }

  private Timing perfTest(boolean drain) throws Exception {
    int items = site.size(SINGLE_ITEMS);
    String perfTest = perfTestLine(site, QUEUE);
    try (QuorumQueue queue = new QuorumQueue(site.broker(), QUEUE);
        ServerPrograms programs = new ServerPrograms(site, site.current())) {
      Running fill =
          programs.start(
              perfTest
                  + "-x 1 -y 0 -f persistent --confirm 4000 -s %s -C %s"
                      .formatted(ITEM_BYTES, items));
      if (!drain) {
        return secondHalf(programs, queue::ready, items);
      }
      fill.await();
      programs.await(queue::ready, items);
      programs.start(perfTest + "-x 0 -y 2 --qos 500 --multi-ack-every 100");
      return secondHalf(programs, () -> items - queue.ready(), items);
    }
  }

  /** Times the second half of the items, and scales that time to {@link #REPORTED_ITEMS}. */
  private static Timing secondHalf(ServerPrograms programs, Callable<Long> moved, int items)
      throws Exception {
    ServerPrograms.Reading half = programs.await(moved, items / 2);
    ServerPrograms.Reading all = programs.await(moved, items);
    if (all.count() == half.count()) {
      throw new IllegalStateException(items + " items are too few to be timed on this machine");
    }
    double seconds = (all.nanos() - half.nanos()) / 1e9;
    return new Timing(
        seconds * REPORTED_ITEMS / (all.count() - half.count()), /* stopped= */ false);
  }
}
