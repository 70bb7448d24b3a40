package io.gleaner.benchmark.contender;

import io.gleaner.benchmark.measure.SizedItem;
import io.gleaner.benchmark.servers.RedisServer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** Counts the Redis commands of a run in which no item starts or ends. */
public final class QuietRun {
  private static final int ROWS = 5_000;
  private static final int SETTLING_MILLIS = 8_000;
  private static final int MEASURED_MILLIS = 10_000;

  private QuietRun() {}

  public static double commandsPerSecond(Site site, boolean sizes) throws Exception {
    List<String> table = new ArrayList<>(List.of(SizedItem.HEADER));
    table.addAll(SizedItem.rows(site.size(ROWS), number -> 0));
    Files.write(site.folder().resolve("quiet.csv"), table);
    Path started = site.folder().resolve("started");
    Files.deleteIfExists(started);
    String room =
        sizes
            ? "--item-cpus {cpus} --item-memory {mib}M --worker-cpus 32 --worker-memory 256G"
            : "-p 8";
    try (ServerPrograms programs = new ServerPrograms(site, site.current());
        RedisServer redis = new RedisServer(site.ledger())) {
      programs.gleaner(
          "run", room + " --csv quiet.csv --drain 0s -- sh -c 'touch started; exec sleep 600'");
      programs.await(() -> Files.exists(started) ? 1L : 0L, 1);
      programs.letRun(SETTLING_MILLIS);
      double before = redis.commands();
      programs.letRun(MEASURED_MILLIS);
      return 1e3 * (redis.commands() - before) / MEASURED_MILLIS;
    }
  }
}
