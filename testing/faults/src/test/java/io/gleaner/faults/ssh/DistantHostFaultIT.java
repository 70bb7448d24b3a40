package io.gleaner.faults.ssh;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests runs on a stand-in host that shares no folder, behind a long or slow line. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
class DistantHostFaultIT {
  private static final Path LINE = Path.of("../rigs/line").toAbsolutePath();

  /** The host's shell. It cannot enter the run's folder, so files must be sent. */
  private static final String SHELL =
      """
      #!/bin/bash
      cd() { [ ! "$1" -ef '%s' ] && builtin cd "$@"; }
      export -f cd
      exec bash --posix "$@"
      """;

  @TempDir Path folder;
  private Workspace here;

  @BeforeEach
  void installGleanerWhileTheLineIsFast() {
    here = StandInSsh.in(folder);
    here.run(0, "--ssh far -- true ::: 1");
  }

  @AfterEach
  void close() {
    here.close();
  }

  @Test
  void transfersOnALineOfOneMegabyteASecondCostNoLease() {
    useLine(40, 1_000_000);
    here.sh("for n in 1 2 3 4; do head -c 1500000 /dev/urandom >$n; done");

    // With --max-result, files of this size would fit into their commits.
    here.run(
        0,
        "--ssh 4/far --lease 6s --max-lease 6s --max-result 1GiB --send-input {} --output copies/{}"
            + " -- 'pwd >>~/starts; cat {} >{output}' ::: 1 2 3 4");

    assertThat(here.lines("home/starts")).hasSize(4).doesNotContain(folder.toString());
    assertThat(here.text("err")).doesNotContain("lease", "discarded");
    here.sh("for n in 1 2 3 4; do cmp $n copies/$n || exit; done");
  }

  @Test
  void aSlotIdlesForLessThanThreeRoundTripsForAnItemWithTinyFiles() {
    // The round trip is long, so that the machine's speed hardly matters. From about 700 ms on, the
    // first item would take so long that the worker would fetch no deliveries in advance.
    int roundTripMillis = 500;
    useLine(roundTripMillis / 2, 0);
    here.sh("for n in $(seq 12); do echo $n >$n; done");

    here.run(
        0,
        "--ssh 1/far --send-input {} --output copies/{} -- 'date +%s%3N; sleep 0.2; cat {} >{output}' ::: $(seq 12)");

    List<Long> starts = here.lines("out").stream().map(Long::valueOf).sorted().toList();
    long[] gaps =
        IntStream.range(1, starts.size())
            .mapToLong(n -> starts.get(n) - starts.get(n - 1))
            .sorted()
            .toArray();
    assertThat(gaps[gaps.length / 2] - 200).isLessThan(3L * roundTripMillis);
  }

  private void useLine(int delayMillis, int bytesPerSecond) {
    here.write("shell", SHELL.formatted(folder));
    here.write(
        "far.rc",
        "exec '%s' %s %s -- sh -c \"${command%%/bin/sh}$here/shell\""
            .formatted(LINE, delayMillis, bytesPerSecond));
  }
}
