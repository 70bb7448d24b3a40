package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.gleaner.disk.SmallDisk;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Tests outputs that are larger than the heap, while workers and runs are killed. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class LargeOutputServersIT extends ShellLines {
  private static final String SMALL_HEAP = "export GLEANER_JAVA_OPTS=-Xmx56m\n";

  @BeforeEach
  void writeTheCommand() {
    // The first attempt of b prints wrong bytes and kills its worker. Item c hangs while the file
    // "hold" exists.
    write(
        "print",
        """
        if [ $1 = b ] && mkdir killed 2>/dev/null; then
          yes superseded | head -c 5000000; kill -9 $PPID; exit
        fi
        if [ $1 = c ] && [ -e hold ]; then
          yes superseded | head -c 5000000; touch held; exec sleep 600
        fi
        yes $1 | head -c $(cat size)
        """);
    write("size", "60000000");
  }

  @Test
  void localOutputSurvivesAKilledWorkerAndAKilledRun() throws IOException {
    write("hold", "");
    String run = "gleaner run --job big -k -p 1 -c 1 --retry-delay 10ms -- sh print ::: a b c d";
    Process first = shell(SMALL_HEAP + "exec " + run + " >/dev/null 2>first");
    awaitFile("held");
    first.destroyForcibly();
    assertThat(exit(first)).isEqualTo(137);
    Files.delete(folder.resolve("hold"));

    succeeds(SMALL_HEAP + "{ " + run + " 2>err; echo $? >code; } | cksum >sum");

    assertThat(lines("code")).as("%s", lines("err")).containsExactly("0");
    assertThat(lines("sum")).isEqualTo(sumOf("a b c d"));
    assertThat(stateFiles()).filteredOn(name -> name.endsWith(".stdout")).hasSize(4);
  }

  @Test
  void aWorkerElsewhereWaitsForACollectorAndSendsOutputAndFilesThroughRedis() throws IOException {
    String broker = System.getenv().getOrDefault("GLEANER_TEST_BROKER", "");
    String ledger = System.getenv().getOrDefault("GLEANER_TEST_LEDGER", "");
    assumeTrue(
        !broker.isEmpty() && !ledger.isEmpty(),
        "GLEANER_TEST_BROKER and GLEANER_TEST_LEDGER are not both set");
    write("size", "40000000");
    write("broker", broker);
    write("ledger", ledger);
    write("both", "sh print $1 && yes file $1 | head -c 3000000 >$2");
    String job = "large-" + UUID.randomUUID();
    String setup =
        SMALL_HEAP + "export GLEANER_BROKER_FILE=$PWD/broker GLEANER_LEDGER_FILE=$PWD/ledger\n";
    write("items", "a\nb\n");
    succeeds(setup + "gleaner fill --job %s --lease 3s -a items 2>err".formatted(job));
    String worker =
        "XDG_STATE_HOME=$PWD/elsewhere gleaner worker --job %s --output 'out/{}' --send-output"
                .formatted(job)
            + " -- sh both {} {output} 2>>worker";
    Process workers = shell(setup + worker + " || " + worker);
    try {
      Awaitility.await()
          .atMost(2, TimeUnit.MINUTES)
          .until(
              () -> lines("worker").stream().anyMatch(it -> it.contains("waits for a collector")));
      succeeds(setup + "gleaner results %s -k --follow 2>err | cksum >sum".formatted(job));

      assertThat(exit(workers)).as("%s", lines("worker")).isZero();
      assertThat(folder.resolve("killed")).exists();
      assertThat(lines("sum")).isEqualTo(sumOf("a b"));
      succeeds("for i in a b; do yes file $i | head -c 3000000 | cmp - out/$i || exit; done 2>err");
      assertThat(stateFiles()).filteredOn(name -> name.matches(".*\\.(stdout|file)")).hasSize(2);
    } finally {
      workers.descendants().forEach(ProcessHandle::destroyForcibly);
      workers.destroyForcibly();
      exit(shell(setup + "gleaner delete " + job + " >/dev/null 2>&1"));
    }
  }

  @Test
  void aFullDiskPausesTheRunAndCostsNoAttempt() throws IOException {
    Path state = Files.createDirectory(folder.resolve("state"));
    try (SmallDisk disk = SmallDisk.mount(state, 64);
        Coordination here = new Coordination(folder, Map.of())) {
      write("size", "40000000");
      Files.write(disk.folder().resolve("others"), new byte[40 << 20]);
      Process run =
          shell(
              "gleaner run --max-attempts 1 --item-timeout 6s -- sh print ::: a 2>err | cksum >sum");

      here.awaitLine("err", "disk full: there is no room for " + state);
      // The pause outlasts the item's time limit.
      await(run, 6_500);
      disk.free();

      assertThat(exit(run)).isZero();
      assertThat(lines("sum")).as("%s", lines("err")).isEqualTo(sumOf("a"));
    }
  }

  private void succeeds(String line) {
    assertThat(exit(shell(line))).as("%s: %s", line, lines("err")).isZero();
  }

  private List<String> sumOf(String items) {
    succeeds("for i in %s; do yes $i | head -c $(cat size); done | cksum >right".formatted(items));
    return lines("right");
  }

  private void awaitFile(String name) {
    Awaitility.await().atMost(2, TimeUnit.MINUTES).until(() -> Files.exists(folder.resolve(name)));
  }

  private List<String> stateFiles() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("state"))) {
      return files.map(file -> String.valueOf(file.getFileName())).toList();
    }
  }
}
