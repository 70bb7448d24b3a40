package io.gleaner.faults.slurm;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.ssh.ExclusiveHosts;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests commands on the login host for a run that is on another node. */
@Timeout(value = 10, unit = TimeUnit.MINUTES)
@Tag("slurm")
@ExtendWith(ExclusiveHosts.class)
class RemoteRunE2E {
  private TestCluster cluster;

  @BeforeEach
  void writeCommand() throws IOException {
    cluster = TestCluster.inNewFolder(TestCluster.install());
    cluster.sh(
        """
        cat >work <<'END'
        echo "began $1" >&2
        echo $PPID >"worker-$(hostname)"
        echo "$1" >>began
        until [ "$1" = 1 ] || [ -e go ]; do sleep 1; done
        echo "result $1"
        END
        """);
  }

  @AfterEach
  void letEverythingEnd() {
    cluster.sh(": >go");
    cluster.clear();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aRunInABatchJobIsWatchedAndControlled(boolean localLocks) {
    if (localLocks) {
      cluster.useLocalLocks("night");
    }
    submit("node1,node2", "--lease 10s --results table.csv");
    cluster.until(() -> cluster.lines("began").size() >= 3);
    cluster.until(() -> cluster.sh("gleaner status").matches("(?s).*night +Running +1/3.*"));

    assertThat(cluster.sh("gleaner status night")).containsPattern("node +node1").contains("node2");
    assertThat(cluster.sh("gleaner logs night")).contains("began 2", "began 3");
    assertThat(cluster.sh("code=0; gleaner results night || code=$?; [ $code = 1 ]"))
        .isEqualTo("result 1\ngleaner: in job night, 2 items have not ended.");
    inBackground("top", "gleaner top");
    inBackground("attach", "gleaner attach night; code=$?; test -s table.csv && exit $code");
    cluster.until(() ->
        cluster.read("top").contains("1 of 3") && cluster.read("attach").contains("result 1"));

    String worker = cluster.read("worker-node2");
    TestCluster.hosts("root", "node2", "kill", "-STOP", worker);
    cluster.until(() ->
        cluster.sh("gleaner declare-dead night node2 || :").contains("node2 is declared dead"));
    TestCluster.hosts("root", "node2", "kill", "-CONT", worker);
    assertThat(cluster.sh("gleaner scale night -p 1")).contains("is scaled to 1");
    assertThat(cluster.sh("gleaner cancel night")).contains("is cancelled with 1 item done");

    assertExit("attach", 3);
    assertExit("top", 0);
    cluster.until(() -> cluster.queue().isEmpty());
    assertThat(cluster.sh("code=0; gleaner results night 2>/dev/null || code=$?; [ $code = 3 ]"))
        .isEqualTo("result 1");
  }

  @Test
  void aJavaProgramFollowsARunInABatchJobToItsEnd() {
    submit("node1", "--results table.csv");
    cluster.until(() -> !cluster.read("began").isEmpty());

    String printed =
        cluster.sh(
            """
            cat >Follow.java <<'END'
            class Follow {
              public static void main(String[] args) throws Exception {
                try (var job = io.gleaner.api.Gleaner.attach("night")) {
                  job.scale(1);
                  new java.io.File("go").createNewFile();
                  System.out.println(job.results().count() + " " + job.await().state());
                }
              }
            }
            END
            java -cp "${PATH%%:*}/../lib/*" Follow.java
            test -s table.csv
            """);

    assertThat(printed).contains("3 COMPLETE");
  }

  @Test
  void behindAFirewallTheSuggestedSrunLineWorks() {
    // Only node1 itself can connect to this address.
    submit("node1", "--slurm-address 127.0.0.1");

    assertOutOfReach("node1", "srun ");
  }

  @Test
  void forARunWithoutAPortTheSuggestedSshLineWorks() {
    cluster.useLocalLocks("night");
    cluster.sh(
        "ssh login2 \"cd $PWD && XDG_STATE_HOME=$XDG_STATE_HOME $(command -v gleaner) run --detach --job night -- sh work ::: 1 2 3\"");

    assertOutOfReach("login2", "ssh ");
    cluster.sh(": >go");
    cluster.until(() -> cluster.sh("gleaner status").matches("(?s).*Complete +3/3 +\\S+"));
  }

  private void assertOutOfReach(String node, String program) {
    cluster.until(() -> cluster.sh("gleaner status").matches("(?s).*night +Running +1/3.*"));
    assertThat(cluster.sh("gleaner status night"))
        .containsPattern("node +" + node)
        .containsPattern("done +1");
    assertThat(cluster.sh("gleaner status night -o json"))
        .contains("\"done\" : 1", "\"reachable\" : false");

    String line =
        cluster
            .sh("gleaner results night --results 'so far.csv' || [ $? = 1 ]")
            .replaceFirst("(?s).*there: ", "");

    assertThat(line).startsWith(program);
    cluster.sh(line + " || [ $? = 1 ]");
    assertThat(cluster.read("so far.csv")).contains("result 1");
  }

  private void submit(String nodes, String options) {
    cluster.sh(
        "sbatch -p long -w %s --ntasks-per-node=1 --mem=1500 -o err --wrap 'gleaner run --on slurm --job night %s -- sh work ::: 1 2 3'"
            .formatted(nodes, options));
  }

  private void inBackground(String name, String script) {
    cluster.sh(
        "(set +e; (%2$s); echo $? >%1$s.code) </dev/null >%1$s 2>&1 &".formatted(name, script));
  }

  private void assertExit(String name, int code) {
    cluster.until(() -> !cluster.read(name + ".code").isEmpty());
    assertThat(cluster.read(name + ".code"))
        .as(cluster.read(name))
        .isEqualTo(Integer.toString(code));
  }
}
