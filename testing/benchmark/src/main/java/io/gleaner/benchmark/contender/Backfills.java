package io.gleaner.benchmark.contender;

import static io.gleaner.benchmark.contender.ServerPrograms.JOB;
import static java.util.stream.Collectors.joining;

import io.gleaner.benchmark.measure.Timing;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;

/** Runs testing/backfill on PostgreSQL, beside a thread pool and three Java libraries. */
final class Backfills {
  private static final int ROWS = 100_000;
  private static final int MANY_ROWS = 1_000_000;
  private static final int IDS_PER_BATCH = 500;

  /** The peers have as many threads. */
  private static final int SLOTS = 32;

  private static final String WAIT_RULE = "--on-exit 75=Wait:2s";
  private static final String ON_DATABASE = "env DATABASE_URL=\"$GLEANER_BENCH_POSTGRES\" ";

  private final Site site;

  /** One row of the measure. */
  private record Shape(int rows, int idsPerItem) {}

  /** Starts the programs of one run, and waits until they have succeeded. */
  private interface Run {
    void with(ServerPrograms programs) throws Exception;
  }

  Backfills(Site site) {
    this.site = site;
  }

  List<Workload> all() {
    return List.of(
        workload(new Shape(site.size(ROWS), 1), /* large= */ false),
        workload(new Shape(site.size(ROWS), IDS_PER_BATCH), /* large= */ false),
        workload(new Shape(site.size(MANY_ROWS), 1), /* large= */ true));
  }

  private Workload workload(Shape shape, boolean large) {
    List<Contender> contenders = new ArrayList<>();
    for (Checkout checkout : site.checkouts()) {
      contenders.add(
          new Contender(
              checkout.name(), missing(), () -> gleaner(checkout, shape, WAIT_RULE), large));
    }
    if (!large) {
      contenders.add(
          new Contender(
              "Gleaner without the `Wait` rule",
              missing(),
              () -> gleaner(site.current(), shape, "")));
    }
    contenders.add(peer("a thread pool", "WithThreadPool", shape, large));
    if (!large) {
      contenders.add(peer("JobRunr", "WithJobRunr", shape, /* once= */ false));
      contenders.add(peer("db-scheduler", "WithDbScheduler", shape, /* once= */ false));
      contenders.add(peer("Spring Batch", "WithSpringBatch", shape, /* once= */ false));
    }
    String each = shape.idsPerItem == 1 ? "each id" : shape.idsPerItem + " ids";
    return Workload.of(shape.rows, "rows, a statement for " + each, contenders.stream());
  }

  private Optional<String> missing() {
    return Files.isDirectory(site.built("backfill"))
        ? site.missingServers()
        : Optional.of("PostgreSQL is not installed");
  }

  private Timing gleaner(Checkout checkout, Shape shape, String rule) throws Exception {
    String worker =
        "\"$GLEANER_PROGRAM\" worker --job %1$s -c %2$s --handler %3$s --handler-classpath '%4$s:%4$s/*'"
            .formatted(
                JOB,
                SLOTS,
                shape.idsPerItem == 1 ? "Backfill" : "BackfillMany",
                site.built("backfill-handler"));
    return time(
        checkout,
        shape,
        programs -> {
          var working = programs.start(ON_DATABASE + worker);
          programs.gleaner("fill", "--discard-results -a ids " + rule).await();
          working.await();
        });
  }

  private Contender peer(String name, String mainClass, Shape shape, boolean once) {
    Run run = programs -> programs.start(java(mainClass)).await();
    return new Contender(name, missing(), () -> time(site.current(), shape, run), once);
  }

  /** Times a run on a new table, and throws unless it has updated every row. */
  private Timing time(Checkout checkout, Shape shape, Run run) throws Exception {
    writeIds(shape);
    try (ServerPrograms programs = new ServerPrograms(site, checkout)) {
      programs.start(java("Users reset " + shape.rows)).await();
      long began = System.nanoTime();
      run.with(programs);
      double seconds = (System.nanoTime() - began) / 1e9;
      programs.start(java("Users check " + shape.rows)).await();
      return new Timing(seconds, /* stopped= */ false);
    }
  }

  private void writeIds(Shape shape) throws IOException {
    List<String> items = new ArrayList<>();
    for (int from = 1; from <= shape.rows; from += shape.idsPerItem) {
      int end = Math.min(from + shape.idsPerItem, shape.rows + 1);
      items.add(IntStream.range(from, end).mapToObj(Integer::toString).collect(joining(",")));
    }
    Files.write(site.folder().resolve("ids"), items);
  }

  private String java(String command) {
    return ON_DATABASE
        + "java -cp '%1$s:%2$s:%2$s/*' %3$s"
            .formatted(site.built("backfill-handler"), site.built("backfill"), command);
  }
}
