package io.gleaner.faults.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.process.Command;
import io.gleaner.faults.servers.Rigs;
import io.gleaner.faults.ssh.ExclusiveHosts;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests Apptainer on the test cluster. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("software")
@ExtendWith(ExclusiveHosts.class)
class ApptainerE2E {
  @BeforeAll
  static void installApptainer() {
    Promised.orSkip("software");
    for (String host : List.of("login", "node1", "node2", "node3")) {
      Command.output(List.of(Rigs.ENGINES, "equip", host));
    }
  }

  @Test
  void theRunPullsOnceForAllNodesAndAContainerEndsWithItsAllocation() throws IOException {
    TestCluster cluster = TestCluster.inNewFolder(TestCluster.install());
    try {
      // Each host has its own /tmp, so only the login host can reach this image.
      cluster.begin(
          "export XDG_CACHE_HOME=$PWD/cache; cp /var/tmp/gleaner-engines/busybox.tar /tmp",
"""
-p 2 -c 1 --slurm '-p long' --container docker-archive:///tmp/busybox.tar --output '{}.out' -- \
'trap "" TERM; echo $SLURM_JOB_ID >>started; until [ -e end ]; do echo $GLEANER_FENCING_TOKEN >>{}.ticks; sleep 0.2; done; \
echo $(id -un) $APPTAINER_NAME >{output}' ::: a b\
""");
      cluster.sh("scancel " + cluster.awaitStarts(2)[0]);
      cluster.awaitStarts(3);
      cluster.sh("touch end");
      cluster.awaitExit(0);

      assertThat(cluster.read("err")).containsOnlyOnce(": pulling ");
      for (String item : List.of("a", "b")) {
        assertThat(cluster.read(item + ".out")).isEqualTo("tester image.sif");
        assertThat(cluster.lines(item + ".ticks")).isSorted();
      }
    } finally {
      cluster.clear();
    }
  }
}
