package io.gleaner.benchmark.contender;

import static io.gleaner.benchmark.contender.ServerPrograms.JOB;

import io.gleaner.benchmark.crowd.Crowd;
import io.gleaner.benchmark.measure.CrowdFigures;
import io.gleaner.benchmark.measure.SizedItem;
import io.gleaner.benchmark.measure.SlotUse;
import io.gleaner.benchmark.process.Running;
import io.gleaner.benchmark.servers.RedisServer;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/** Runs long items on many workers, and measures how busy they are and what they cost Redis. */
public final class ManyWorkers {
  private static final int ITEM_MILLIS = CrowdFigures.ITEM_SECONDS * 1_000;

  /** The wait before measuring, so that even a short first item that started late has ended. */
  private static final int SETTLING_MILLIS = ITEM_MILLIS + 10_000;

  /** The measurement lasts as long as one item, so that each busy slot finishes exactly one. */
  private static final int MEASURED_MILLIS = ITEM_MILLIS;

  /** With this many, some items still wait at the end of the measured time. */
  private static final int ITEMS_PER_WORKER = 4;

  /** The number of JVMs beside the one that is killed. */
  private static final int SURVIVING_JVMS = 3;

  private final Site site;

  public ManyWorkers(Site site) {
    this.site = site;
  }

  /**
   * Measures each number of workers without and with sizes. In the largest runs, it then kills a
   * tenth.
   */
  public List<CrowdFigures> all() throws Exception {
    List<CrowdFigures> all = new ArrayList<>();
    List<Integer> counts = site.workerCounts();
    for (boolean sizes : List.of(false, true)) {
      for (int workers : counts) {
        CrowdFigures figures = run(workers, sizes, workers == Collections.max(counts));
        System.err.println(figures);
        all.add(figures);
      }
    }
    return all;
  }

  private CrowdFigures run(int workers, boolean sizes, boolean kill) throws Exception {
    // The first item of each worker is shorter, so that the workers do not run in step.
    List<String> items =
        SizedItem.rows(
            ITEMS_PER_WORKER * workers,
            number -> (int) Math.min(ITEM_MILLIS, (number + 1L) * ITEM_MILLIS / workers));
    Files.write(site.folder().resolve("long-items"), items);
    try (ServerPrograms programs = new ServerPrograms(site, site.current());
        RedisServer redis = new RedisServer(site.ledger())) {
      programs.gleaner("fill", "--no-seal -a /dev/null").await();
      List<Running> jvms = startWorkers(programs, workers, sizes);
      programs.await(() -> redis.workers(JOB), workers);
      programs.gleaner("fill", "--follow -a long-items >long-results");
      programs.await(() -> redis.done(JOB), 1);
      programs.letRun(SETTLING_MILLIS);

      long doneBefore = redis.done(JOB);
      double cpuBefore = redis.cpuSeconds();
      long from = Clock.systemUTC().millis();
      programs.letRun(MEASURED_MILLIS);
      long done = redis.done(JOB) - doneBefore;
      double cpuSeconds = redis.cpuSeconds() - cpuBefore;
      long to = Clock.systemUTC().millis();

      double running =
          jvms.stream().mapToDouble(jvm -> SlotUse.meanRunning(jvm.output(), from, to)).sum();
      String afterKill = kill ? finishWithout(jvms.get(0), programs, items) : "";
      return new CrowdFigures(
          workers,
          sizes,
          1e3 * done / (to - from),
          running / workers,
          1e3 * cpuSeconds / done,
          afterKill);
    }
  }

  /** Starts the JVMs, of which the first has a tenth of the workers. */
  private static List<Running> startWorkers(ServerPrograms programs, int workers, boolean sizes)
      throws IOException {
    int tenth = workers / 10;
    List<Running> jvms = new ArrayList<>(List.of(startJvm(programs, tenth, sizes)));
    for (int i = 0; i < SURVIVING_JVMS; i++) {
      jvms.add(startJvm(programs, (workers - tenth + i) / SURVIVING_JVMS, sizes));
    }
    return jvms;
  }

  private static Running startJvm(ServerPrograms programs, int workers, boolean sizes)
      throws IOException {
    // At equal priority, Redis would get no more CPU time than any one of the workers' threads.
    return programs.start(
        "nice -n 5 java -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Xms512m -Xmx2g -cp '%s' %s %s %s %s"
            .formatted(
                System.getProperty("java.class.path"), Crowd.class.getName(), JOB, workers, sizes));
  }

  private String finishWithout(Running victim, ServerPrograms programs, List<String> items)
      throws IOException, InterruptedException {
    try {
      programs.finishWithout(victim);
    } catch (IllegalStateException e) {
      System.err.println(e.getMessage());
      return CrowdFigures.FAILED + "the Job did not complete";
    }
    List<String> results = Files.readAllLines(site.folder().resolve("long-results"));
    if (results.size() != items.size() || !Set.copyOf(results).containsAll(items)) {
      return CrowdFigures.FAILED + "results are missing or repeated";
    }
    return String.format(Locale.ROOT, "each of %,d results once", items.size());
  }
}
