package io.gleaner.benchmark.contender;

import static io.gleaner.benchmark.contender.ServerPrograms.JOB;

import io.gleaner.benchmark.measure.Timing;
import io.gleaner.benchmark.process.MachineClock;
import io.gleaner.benchmark.process.Running;
import io.gleaner.benchmark.servers.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;

/** Runs items that sleep for milliseconds, beside BullMQ, db-scheduler and the sleeping alone. */
final class SleepingItems {
  private static final int ITEMS = 100_000;

  /** The row with items of this length also shows what an item with its own lease costs. */
  private static final int MILLIS_WITHOUT_CHUNKS = 2;

  private final Site site;

  /** One row of the measure. Each of the workers has this many slots. */
  private record Shape(int items, int millis, int workers, int slots) {}

  SleepingItems(Site site) {
    this.site = site;
  }

  List<Workload> all() {
    int items = site.size(ITEMS);
    return Stream.of(
            new Shape(items, 0, 1, 100),
            new Shape(items, 2, 1, 50),
            new Shape(items, 10, 1, 200),
            new Shape(items, 50, 1, 500),
            new Shape(items / 20, 10, 1, 4),
            new Shape(items, 10, 4, 50))
        .map(this::workload)
        .toList();
  }

  private Workload workload(Shape shape) {
    List<Contender> peers = new ArrayList<>();
    if (shape.millis == MILLIS_WITHOUT_CHUNKS) {
      Checkout own = site.checkouts().get(0);
      peers.add(
          new Contender(
              "Gleaner with `--chunk 0`",
              site.missingServers(),
              () -> gleaner(own, shape, " --chunk 0")));
    }
    if (shape.millis > 0) {
      peers.add(new Contender("the sleeping alone", Optional.empty(), () -> sleep(shape)));
    }
    String bullmq = "node '%s/sleeps.mjs'".formatted(site.built("bullmq"));
    peers.add(new Contender("BullMQ", site.missingPeer("bullmq"), () -> peer(bullmq, shape)));
    String scheduler = "java -cp '%1$s:%1$s/*' Sleeps".formatted(site.built("db-scheduler"));
    peers.add(
        new Contender(
            "db-scheduler", site.missingPeer("db-scheduler"), () -> peer(scheduler, shape)));
    return Workload.of(
        shape.items,
        "items of %s ms, %s of %s slots"
            .formatted(
                shape.millis,
                shape.workers == 1 ? "1 worker" : shape.workers + " workers",
                shape.slots),
        site.gleaners(site.missingServers(), each -> gleaner(each, shape, "")),
        peers.toArray(Contender[]::new));
  }

  private Timing gleaner(Checkout checkout, Shape shape, String options) throws Exception {
    Path list = site.folder().resolve("sleeps");
    Files.write(list, Collections.nCopies(shape.items, String.valueOf(shape.millis)));
    String worker =
        "-c %s --handler-classpath '%s' --handler io.gleaner.benchmark.crowd.Sleep"
            .formatted(shape.slots, site.built("classes"));
    try (ServerPrograms programs = new ServerPrograms(site, checkout);
        RedisServer redis = new RedisServer(site.ledger())) {
      Timing timing =
          time(
              shape,
              () -> {
                for (int i = 0; i < shape.workers; i++) {
                  programs.gleaner("worker", worker);
                }
                return programs.gleaner("fill", "-a sleeps --follow" + options);
              });
      if (redis.done(JOB) != shape.items) {
        throw new IllegalStateException("only " + redis.done(JOB) + " items are done");
      }
      return timing;
    }
  }

  /** Times a peer, whose producer exits with 0 once all items have succeeded. */
  private Timing peer(String program, Shape shape) throws Exception {
    try (ServerPrograms programs = new ServerPrograms(site, site.current())) {
      programs.start(program + " reset").await();
      return time(
          shape,
          () -> {
            for (int i = 0; i < shape.workers; i++) {
              programs.start(program + " work " + shape.slots);
            }
            return programs.start("%s fill %s %s".formatted(program, shape.items, shape.millis));
          });
    }
  }

  /** Starts the programs of a run, and times it until the returned one has exited. */
  private Timing time(Shape shape, Callable<Running> start) throws Exception {
    double cpuBefore = serverSeconds();
    long began = System.nanoTime();
    start.call().await();
    double seconds = (System.nanoTime() - began) / 1e9;
    return new Timing(seconds, /* stopped= */ false, (serverSeconds() - cpuBefore) / shape.items);
  }

  private double serverSeconds() throws IOException {
    double seconds = 0;
    for (long pid : site.serverPids()) {
      seconds += MachineClock.treeSeconds(pid);
    }
    return seconds;
  }

  private static Timing sleep(Shape shape) throws InterruptedException {
    int threads = shape.workers * shape.slots;
    AtomicInteger left = new AtomicInteger(shape.items);
    Callable<Boolean> slot =
        () -> {
          while (left.getAndDecrement() > 0) {
            Thread.sleep(shape.millis);
          }
          return true;
        };
    ExecutorService pool = Executors.newFixedThreadPool(threads);
    try {
      long began = System.nanoTime();
      pool.invokeAll(Collections.nCopies(threads, slot));
      return new Timing((System.nanoTime() - began) / 1e9, /* stopped= */ false);
    } finally {
      pool.shutdownNow();
    }
  }
}
