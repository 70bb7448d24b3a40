package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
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

  @Test
  void anItemSurvivesAnOutageOfRedisAndIsFreedWhenItsPodDies() throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    try (Deployment deployment = new Deployment(folder)) {
      deployment.install();
      Installation site = deployment.site();
      ClusterNamespace cluster = site.cluster();
      cluster.apply(
          site.write(
              "job",
              "long",
              "perl:latest",
              Map.of("ITEMS", "only\n", "work", SCRIPT),
              "COMMAND=sh /job/work {}",
              "PARALLELISM=2",
              "FILL_OPTIONS=--lease=6s"));
      String pod =
          within(Duration.ofMinutes(8))
              .until(
                  () ->
                      site.running("long", "worker").stream()
                          .filter(it -> ticks(cluster, it) > 0)
                          .findAny(),
                  Optional::isPresent)
              .orElseThrow();
      assertThat(cluster.kubectl("logs", pod)).contains("zombies=0");

      deployment.signal("gleaner-redis-0", "STOP").orThrow();
      long before = ticks(cluster, pod);
      within(Duration.ofMinutes(1)).until(() -> ticks(cluster, pod) > before + 10);
      deployment.signal("gleaner-redis-0", "CONT").orThrow();
      within(Duration.ofMinutes(1)).until(() -> ticks(cluster, pod) > before + 15);
      // Process 1 cannot be sent SIGKILL from inside its container, but Java crashes on this
      // signal.
      cluster.tried("", "exec", pod, "--", "sh", "-c", "kill -SEGV 1");

      // The lease would last for three minutes.
      within(Duration.ofSeconds(90))
          .until(() -> cluster.hasCondition("long-coordinator", "Complete"));
      assertThat(deployment.results("long"))
          .singleElement()
          .asString()
          .contains("1180591620717411303424");
      assertThat(cluster.kubectl("logs", "job/long-coordinator"))
          .contains("of work on 1 running item: its worker died");
    }
  }

  private static long ticks(ClusterNamespace cluster, String pod) {
    return cluster.kubectl("logs", pod).lines().filter(line -> line.endsWith("tick")).count();
  }

  private static ConditionFactory within(Duration timeout) {
    return Awaitility.await().atMost(timeout).pollInterval(Duration.ofSeconds(2));
  }
}
