package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.Column;
import io.gleaner.benchmark.measure.CpuTime;
import io.gleaner.benchmark.measure.Sample;
import io.gleaner.benchmark.process.Looking;
import io.gleaner.benchmark.process.Running;
import io.gleaner.benchmark.simulation.Crowd;
import io.gleaner.benchmark.watch.AmqpQueue;
import io.gleaner.benchmark.watch.RedisServer;
import java.io.File;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/** What Gleaner and the servers need as there are more items, and more workers. */
final class GleanerSizes {
  /** Fewer are gone before anybody has looked. */
  private static final int ENOUGH = 100_000;

  /** Input, queue and append-only file together, with room to spare. */
  private static final long DISK_BYTES_AN_ITEM = 200;

  private static final long SETTLE_MILLIS = 3_000;
  private static final int PROCESSES = 2;
  private static final double NANOS = 1e9;
  private static final double MICROS = 1e6;
  private static final double KILOBYTES = 1e3;

  private final Site site;

  GleanerSizes(Site site) {
    this.site = site;
  }

  /** A whole Job of so many items: filled, and then drained by two workers. */
  Contender items(int items) {
    long free = site.folder().toFile().getUsableSpace();
    return new Contender(
        String.format(Locale.ROOT, "%,d items", items),
        free > items * DISK_BYTES_AN_ITEM ? Optional.empty() : Optional.of("not enough free disk"),
        () -> {
          try (GleanerJob job = new GleanerJob(site);
              RedisServer redis = site.redis()) {
            Path numbers = site.numbers(items);
            long began = System.nanoTime();
            job.filled(numbers);
            double filling = secondsSince(began);
            double waiting = site.brokerMegabytes();
            began = System.nanoTime();
            job.workers(2, site.java("NoOp"));
            Sample half = new Sample(Map.of());
            if (items >= ENOUGH) {
              half =
                  site.progress()
                      .draining(redis.leftOf(GleanerJob.NAME, items), items, job.workers());
            }
            job.awaitEnd();
            double draining = secondsSince(began);
            return half.and(Column.FILLING, filling)
                .and(Column.DRAINING, draining)
                .and(Column.RATE, items / draining)
                .and(Column.BROKER_MEMORY, waiting)
                .and(Column.LEDGER_MEMORY, site.ledgerMegabytes())
                .and(Column.LEDGER, (double) redis.ledgerOf(GleanerJob.NAME) / items);
          }
        });
  }

  /**
   * So many workers in two processes. First they wait, and then they drain what is published
   * meanwhile. The second half counts: in the first, each opens its lanes.
   */
  Contender workers(int workers) {
    return new Contender(
        String.format(Locale.ROOT, "%,d simulated workers", workers),
        () -> {
          try (GleanerJob job = new GleanerJob(site);
              AmqpQueue queue = site.queue(GleanerJob.QUEUE)) {
            job.open();
            double memory = site.brokerMegabytes();
            CpuTime alone = cpuOfASecond();
            for (int i = 0; i < PROCESSES; i++) {
              job.started(crowd(i, (workers + i) / PROCESSES));
            }
            if (!Looking.until(() -> queue.consumers() >= workers)) {
              throw job.workers().get(0).failed("not every worker has come to the queue");
            }
            CpuTime waiting = cpuOfASecond().since(alone);
            memory = site.brokerMegabytes() - memory;
            return drained(job)
                .and(Column.WAITING_BROKER, waiting.broker() * MICROS / workers)
                .and(Column.WAITING_LEDGER, waiting.ledger() * MICROS / workers)
                .and(Column.WAITING_MEMORY, memory * KILOBYTES / workers);
          }
        });
  }

  private Sample drained(GleanerJob job) throws Exception {
    int items = site.some(8_000_000);
    try (RedisServer redis = site.redis();
        Running fill = job.fill(site.lines(items))) {
      Sample half =
          site.progress().draining(redis.leftOf(GleanerJob.NAME, items), items, job.workers());
      fill.await();
      job.awaitEnd();
      double servers = half.figure(Column.CPU_BROKER) + half.figure(Column.CPU_LEDGER);
      return Sample.of(Column.RATE, half.figure(Column.RATE)).and(Column.SERVERS, servers);
    }
  }

  /** What the servers spend a second, once what came before has died down. */
  private CpuTime cpuOfASecond() throws InterruptedException {
    Thread.sleep(SETTLE_MILLIS);
    CpuTime before = site.cpu(List.of());
    long began = System.nanoTime();
    Thread.sleep(site.some(10_000));
    return site.cpu(List.of()).since(before).over(secondsSince(began));
  }

  private Running crowd(int number, int size) {
    String path = site.classes() + File.pathSeparator + site.libraries() + "/*";
    String name = Crowd.class.getName();
    return site.start(
        "crowd-" + number,
        List.of(
            "java", "-XX:+UseSerialGC", "-Xss256k", "-cp", path, name, GleanerJob.NAME, "" + size));
  }

  private static double secondsSince(long began) {
    return (System.nanoTime() - began) / NANOS;
  }
}
