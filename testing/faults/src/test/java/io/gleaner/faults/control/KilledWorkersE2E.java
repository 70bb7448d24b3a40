package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests items that kill their workers, on the assembled program. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class KilledWorkersE2E {
  private static final String SERVERS = "io.gleaner.faults.control.AppliedWorkQueueJobE2E#servers";
  private static final String UNIQUE = Long.toHexString(System.nanoTime());

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path folder;

  @ParameterizedTest(name = "{0}")
  @MethodSource(SERVERS)
  void killersBecomeDeadLettersAndTheirNeighboursDoNot(Map<String, String> servers) {
    String job = "killers-" + UNIQUE;
    try (Coordination here = new Coordination(folder, servers)) {
      prepare(here, 20, "3|9|15");

      String said = here.gleaner(run(job, "-p2", "-c2", "--tolerate-failed-items=3"));

      assertThat(results(said)).isEqualTo(numbersExcept(20, List.of(3, 9, 15)));
      assertThat(said.lines().filter(line -> line.contains("was killed by signal 9")))
          .hasSize(here.lines("kills").stream().distinct().toList().size());
      assertThat(said).doesNotContain("missing", "waiting");
      assertThat(here.lines("slots")).isSubsetOf("1", "2", "3", "4");
      assertThat(deadLetters(here, job)).containsExactly("3", "9", "15");
      here.gleaner("delete", job);
    }
  }

  @ParameterizedTest(name = "{0}")
  @MethodSource(SERVERS)
  void aWorkQueueJobIsCompleteWithoutUsingItsBackoffLimit(Map<String, String> servers) {
    String job = "applied-killers-" + UNIQUE;
    try (Coordination here = new Coordination(folder, servers)) {
      prepare(here, 6, "3");
      here.write(
          "job.yaml",
          """
          apiVersion: gleaner.io/v1
          kind: WorkQueueJob
          metadata: {name: %s}
          spec:
            backoffLimit: 0
            tolerateFailedItems: 1
            handler: {concurrency: 2}
            items: {file: items}
            template:
              spec:
                containers:
                - {name: it, workingDir: "%s", command: [sh, program]}
          """
              .formatted(job, folder));
      here.start();

      here.gleaner("apply", "-f", "job.yaml");
      here.gleaner("wait", "wqj/" + job, "--for=condition=complete", "--timeout=4m");

      assertThat(deadLetters(here, job)).containsExactly("3");
      assertThat(here.lines("coordinator.log"))
          .anyMatch(line -> line.contains("killed by signal 9"));
      here.gleaner("delete", "wqj/" + job);
      here.awaitSaid(list -> !list.contains(job), "get", "wqj");
    }
  }

  @Test
  void aKillerInAChunkIsFoundWithOneAttemptForEachItem() {
    try (Coordination here = new Coordination(folder, Map.of())) {
      prepare(here, 1_200, "1100");

      String said =
          here.gleaner(run("chunk", "-p1", "-c2", "--max-attempts=1", "--tolerate-failed-items=1"));

      assertThat(results(said)).isEqualTo(numbersExcept(1_200, List.of(1_100)));
      assertThat(deadLetters(here, "chunk")).containsExactly("1100");
    }
  }

  @Test
  void aRunThatAnItemHasKilledSurvivesWhenItIsResumed() {
    try (Coordination here = new Coordination(folder, Map.of())) {
      prepare(here, 6, "3");
      String[] run = run("whole", "-p3", "--tolerate-failed-items=1");
      assertThat(here.exitOf(run)).as("the only worker is the run itself").isEqualTo(137);

      here.gleaner(run);

      assertThat(results(here.gleaner("results", "whole"))).containsExactly(1, 2, 4, 5, 6);
      assertThat(deadLetters(here, "whole")).containsExactly("3");
    }
  }

  private static void prepare(Coordination here, int items, String killers) {
    here.write(
        "items",
        IntStream.rangeClosed(1, items).mapToObj(i -> i + "\n").collect(Collectors.joining()));
    here.write(
        "program",
        """
        echo "$2" >>slots
        case $1 in %s) echo "$GLEANER_WORKER" >>kills; kill -9 $PPID; exit 1 ;; esac
        echo "out $1"
        """
            .formatted(killers));
  }

  private static String[] run(String job, String... options) {
    return "run --job=%s -a items --backoff-limit=0 --retry-delay=10ms %s -- sh program {} {%%}"
        .formatted(job, String.join(" ", options))
        .split(" ", -1);
  }

  private static List<Integer> results(String output) {
    return output
        .lines()
        .filter(line -> line.startsWith("out "))
        .map(line -> Integer.valueOf(line.substring("out ".length())))
        .sorted()
        .toList();
  }

  private static List<Integer> numbersExcept(int last, List<Integer> missing) {
    return IntStream.rangeClosed(1, last).filter(i -> !missing.contains(i)).boxed().toList();
  }

  private static List<String> deadLetters(Coordination here, String job) {
    return here.gleaner("dead-letters", job)
        .lines()
        .filter(line -> line.matches("[0-9]+\t.*"))
        .map(line -> line.split("\t", -1)[1])
        .toList();
  }
}
