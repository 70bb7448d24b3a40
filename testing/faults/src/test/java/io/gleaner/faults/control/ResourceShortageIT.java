package io.gleaner.faults.control;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assumptions.assumeThat;

import java.util.concurrent.TimeUnit;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a lack of file descriptors or processes slows a run down but fails no item. */
@Isolated("ulimit -u counts the threads of other tests too")
@Timeout(value = 5, unit = TimeUnit.MINUTES)
class ResourceShortageIT extends ShellLines {
  @Test
  void aCommandWaitsUntilThereAreDescriptorsAgain() {
    // Leave the worker a few descriptors, because poll(2) refuses to watch more than the limit.
    runWhileTheWorkersLimitIs("nofile", 8);
  }

  @Test
  void aCommandWaitsUntilThereAreProcessesAgain() {
    assumeNotRoot();
    runWhileTheWorkersLimitIs("nproc", 1);
  }

  @ParameterizedTest
  @ValueSource(strings = {"-j 100", "-p 1 -c 300", "-p 8 -c 20"})
  void aLowProcessLimitReducesTheSlots(String workers) {
    assumeNotRoot();
    write("forks", "sleep 0.1 | cat && echo \"$1\"\n");
    String line =
        """
        threads=$(grep -ls "^Uid:.$(id -u)\\b" /proc/[0-9]*/task/*/status | wc -l)
        seq 100 | prlimit --nproc=$((threads + 150)) gleaner run %s --max-attempts 1 -- sh forks >out 2>err
        """;

    assertThat(exit(shell(line.formatted(workers)))).as("%s", lines("err")).isZero();
    assertThat(lines("out")).hasSize(100).doesNotHaveDuplicates();
    assertThat(lines("err")).anyMatch(said -> said.contains("processes (ulimit -u)"));
  }

  @Test
  void aProcessLimitWithoutRoomForOneItemIsRefused() {
    assumeNotRoot();
    String line =
        """
        threads=$(grep -ls "^Uid:.$(id -u)\\b" /proc/[0-9]*/task/*/status | wc -l)
        prlimit --nproc=$((threads + 45)) gleaner run -- echo ::: a >out 2>err
        """;

    assertThat(exit(shell(line))).as("%s", lines("err")).isEqualTo(2);
    assertThat(lines("err")).anyMatch(said -> said.contains("(ulimit -u) leaves too little room"));
  }

  /**
   * Runs two items. The first lowers a soft limit of its worker, which is restored once the second
   * is waiting.
   */
  private void runWhileTheWorkersLimitIs(String resource, int limit) {
    write(
        "item",
        """
        if [ "$1" = first ]; then
          echo "prlimit --pid $PPID --%1$s=$(prlimit --pid $PPID --%1$s --raw --noheadings -o SOFT):" >restore
          prlimit --pid $PPID --%1$s=%2$s:
        fi
        echo "$1"
        """
            .formatted(resource, limit));
    Process run =
        shell("exec gleaner run -p 1 -c 1 --max-attempts 1 -- sh item ::: first second >out 2>err");
    try {
      Awaitility.await()
          .atMost(2, TimeUnit.MINUTES)
          .until(
              () -> !run.isAlive() || lines("err").toString().contains("ulimit -n and ulimit -u"));
      assertThat(exit(shell("sh restore"))).as("%s", lines("err")).isZero();

      assertThat(exit(run)).as("%s", lines("err")).isZero();
      assertThat(lines("out")).containsExactly("first", "second");
    } finally {
      run.destroyForcibly();
    }
  }

  private static void assumeNotRoot() {
    assumeThat(System.getProperty("user.name"))
        .as("ulimit -u does not apply to root")
        .isNotEqualTo("root");
  }
}
