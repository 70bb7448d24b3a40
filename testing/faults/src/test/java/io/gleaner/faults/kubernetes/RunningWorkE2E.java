package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Follows one long item of k8s-manifests, in an image without Gleaner, through two faults. */
@Tag("kubernetes")
@Timeout(900)
class RunningWorkE2E {
  /** Attempt 1 leaves orphans, runs until its lease has grown, and then waits to be killed. */
  private static final String SCRIPT =
      "if [ $GLEANER_ATTEMPT = 1 ]; then (setsid true &); sleep 14;"
          + " echo zombies=`cat /proc/[0-9]*/stat | grep -c \") Z 1 \"` >&2;"
          + " while sleep 1; do echo tick >&2; done; fi; perl -Mbigint -e \"print 2**70\"";

  // Only root could delete the servers' volumes.
  @TempDir(cleanup = CleanupMode.NEVER)
  private Path folder;

  private final ClusterNamespace cluster =
      new ClusterNamespace("gleaner-e2e-" + UUID.randomUUID().toString().substring(0, 8));

  @Test
  void anItemSurvivesAnOutageOfRedisAndIsFreedWhenItsPodDies() throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    try (Deployment deployment = new Deployment(cluster, ClusterImages.tag(), folder)) {
      deployment.prepare();
      deployment.applyInPerlImage("long", "--lease=6s", List.of("sh", "-c", SCRIPT, "sh", "{}"));
      String pod =
          within(Duration.ofMinutes(8))
              .until(
                  () -> deployment.running().stream().filter(it -> ticks(it) > 0).findAny(),
                  Optional::isPresent)
              .orElseThrow();
      assertThat(cluster.kubectl("logs", pod)).contains("zombies=0");

      signalRedis("STOP");
      long before = ticks(pod);
      within(Duration.ofMinutes(1)).until(() -> ticks(pod) > before + 10);
      signalRedis("CONT");
      within(Duration.ofMinutes(1)).until(() -> ticks(pod) > before + 15);
      // Process 1 cannot be sent SIGKILL from inside its container, but Java crashes on this
      // signal.
      cluster.tried("", "exec", pod, "--", "sh", "-c", "kill -SEGV 1");

      // The lease would last for three minutes.
      within(Duration.ofSeconds(90))
          .until(() -> cluster.hasCondition("gleaner-coordinator", "Complete"));
      assertThat(deployment.results("long"))
          .singleElement()
          .asString()
          .contains("1180591620717411303424");
      assertThat(cluster.kubectl("logs", "job/gleaner-coordinator"))
          .contains("of work on 1 running item: its worker died");
    }
  }

  private void signalRedis(String signal) {
    cluster.kubectl("exec", "gleaner-redis-0", "--", "sh", "-c", "kill -" + signal + " -1");
  }

  private long ticks(String pod) {
    return cluster.kubectl("logs", pod).lines().filter(line -> line.endsWith("tick")).count();
  }

  private static ConditionFactory within(Duration timeout) {
    return Awaitility.await().atMost(timeout).pollInterval(Duration.ofSeconds(2));
  }
}
