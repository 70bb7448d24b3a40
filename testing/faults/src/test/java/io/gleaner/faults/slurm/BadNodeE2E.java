package io.gleaner.faults.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.ssh.ExclusiveHosts;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;

/** Tests runs on a real Slurm whose first node fails every item, or cannot prepare. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slurm")
@ExtendWith(ExclusiveHosts.class)
class BadNodeE2E {
  private static final String COMMAND =
      " -- sh -c '[ $SLURMD_NODENAME != node1 ] || { echo $SLURM_JOB_ID >>bad; exit 1; };"
          + " until [ -e bad ]; do sleep 0.2; done; sleep 2; echo $0'";

  @Test
  void theNodeIsExcludedAndAllItemsSucceed() throws IOException {
    TestCluster cluster = TestCluster.inNewFolder(TestCluster.install());
    try {
      cluster.begin(60, "-p 12 --slurm '-p long' --joblog log" + COMMAND);
      cluster.awaitExit(0);

      assertThat(cluster.lines("out")).hasSize(60).doesNotHaveDuplicates();
      assertThat(cluster.read("err")).containsOnlyOnce("node1 is left out of this run");
      assertThat(cluster.sh("sort -u bad").lines())
          .as("the first allocation on node1, and perhaps one for its trial")
          .hasSizeBetween(1, 2);
      assertThat(cluster.lines("bad")).as("the attempts that node1 failed").hasSizeLessThan(20);
      assertThat(cluster.sh("cut -f2 log").lines()).isSubsetOf("Host", "node2", "node3");
    } finally {
      cluster.clear();
    }
  }

  @Test
  void nodesThatCannotPrepareAreLeftOutUntilNoneIsLeft() throws IOException {
    TestCluster cluster = TestCluster.inNewFolder(TestCluster.install());
    String recipe =
        "mkdir -p sw; echo 'echo no compiler; [ $SLURMD_NODENAME = %s ]' >sw/prepare; chmod +x sw/prepare";
    String run = "--slurm '-p long --exclude=node3' --software sw -- echo ::: 1";
    try {
      cluster.begin(recipe.formatted("node2"), run);
      cluster.awaitExit(0);
      assertThat(cluster.read("err")).contains("no compiler", "node1 is left out");

      cluster.begin(recipe.formatted("none"), run);
      cluster.awaitExit(2);
      assertThat(cluster.read("err")).contains("No node could be prepared (tried: node1, node2)");
    } finally {
      cluster.clear();
    }
  }
}
