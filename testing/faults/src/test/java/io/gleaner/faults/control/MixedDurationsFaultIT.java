package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.faults.servers.Backend;
import io.gleaner.faults.servers.Fsync;
import io.gleaner.faults.servers.NativeBackend;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs items of 1 to 100 ms and a few of 20 s on RabbitMQ, while workers and Redis are killed. The
 * workers with 8 slots commit their chunks in parts.
 */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class MixedDurationsFaultIT extends SeparateWorkers {
  private static final int ITEMS = 30_000;
  private static final int LONG_EVERY = 7_000;
  private static final int KILLS = 3;
  private static final int MEAN_MILLIS = 50;
  private static final int[] SLOTS = {8, 60, 8};

  @ParameterizedTest(name = "seed {0}, {1}")
  @CsvSource({"1, ALWAYS", "2, EVERYSEC"})
  void everyItemHasOneResultAndLittleWorkIsRepeated(long seed, Fsync fsync) {
    assumeTrue(NativeBackend.missing().isEmpty(), () -> NativeBackend.missing().orElseThrow());
    Random random = new Random(seed);
    List<String> items =
        IntStream.range(0, ITEMS)
            .mapToObj(i -> i + " " + (i % LONG_EVERY == 2_000 ? 20_000 : 1 + random.nextInt(100)))
            .toList();
    write("items", String.join("\n", items));
    compile(
        """
        private final java.io.PrintStream ran =
            new java.io.PrintStream(new java.io.FileOutputStream("ran", true));
        public Task() throws Exception {}
        public Bytes handle(WorkContext context, Bytes item) throws Exception {
          long began = System.currentTimeMillis();
          Thread.sleep(Long.parseLong(item.text().split(" ")[1]));
          ran.print(context.index() + " " + began + " " + System.currentTimeMillis() + "\\n");
          return Bytes.utf8(item.text() + "\\n");
        }
        public void close() {}
        """);

    try (Backend servers = NativeBackend.create(fsync)) {
      servers.start();
      write(
          "servers",
          "export GLEANER_BROKER=%s GLEANER_LEDGER=%s; exec \"$@\""
              .formatted(
                  servers.brokerUri("127.0.0.1:" + servers.broker().port()),
                  servers.ledgerUri("127.0.0.1:" + servers.ledger().port())));
      Process fill = start("sh servers gleaner fill --job j -a items --follow", "fill");
      Process neverKilled = worker(SLOTS[0]);
      List<Process> workers = new ArrayList<>();
      IntStream.of(SLOTS).forEach(slots -> workers.add(worker(slots)));
      for (int kill = 0; kill < KILLS; kill++) {
        awaitLines("ran", "", ITEMS * (2 * kill + 1) / (2 * KILLS + 2));
        workers.get(kill).destroyForcibly();
        workers.set(kill, worker(SLOTS[kill]));
        if (kill == 1) {
          awaitLines("ran", "", ITEMS / 2);
          servers.ledger().kill();
          servers.ledger().start();
        }
      }

      assertThat(exit(fill)).as(() -> text("fill")).isZero();
      workers.add(neverKilled);
      workers.forEach(each -> assertThat(exit(each)).as(() -> text("workers")).isZero());
      assertThat(exit(start("sh servers gleaner results j", "results"))).isZero();
    }

    assertThat(lines("results").stream().sorted().toList())
        .isEqualTo(items.stream().sorted().toList());
    // Each killed slot may repeat a second of its work, and each slot two more for Redis' disk.
    int slots = IntStream.of(SLOTS).sum();
    int seconds = slots + (fsync == Fsync.EVERYSEC ? 2 * (slots + SLOTS[0]) : 0);
    assertThat(lines("ran").size() - ITEMS).isLessThan(seconds * 1_000 / MEAN_MILLIS);
    assertNoOverlap();
  }

  private Process worker(int slots) {
    String line =
        "sh servers gleaner worker --job j --await-servers 1m -c %s --handler-classpath classes --handler Task";
    return start(line.formatted(slots), "workers");
  }

  private void assertNoOverlap() {
    Map<Long, Long> lastEnd = new HashMap<>();
    lines("ran").stream()
        .map(line -> List.of(line.split(" ", -1)).stream().mapToLong(Long::parseLong).toArray())
        .sorted(Comparator.comparingLong(run -> run[1]))
        .forEach(run -> {
          assertThat(run[1])
              .as("the start of item %s", run[0])
              .isGreaterThanOrEqualTo(lastEnd.getOrDefault(run[0], 0L));
          lastEnd.put(run[0], run[2]);
        });
  }
}
