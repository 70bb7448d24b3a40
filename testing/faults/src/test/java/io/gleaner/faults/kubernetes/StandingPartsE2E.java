package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import javax.tools.ToolProvider;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Installs the monitor and the standing workers from the manual's pages, as a namespace's admin.
 */
@Tag("kubernetes")
@Timeout(1_200)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class StandingPartsE2E {
  private Installation site;
  private Path folder;

  // Only root could delete the servers' volumes.
  @BeforeAll
  void install(@TempDir(cleanup = CleanupMode.NEVER) Path shared) throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    folder = shared;
    site = new Installation(shared);
    site.install();
  }

  @AfterAll
  void leaveNothing() {
    if (site != null) {
      site.close();
    }
  }

  @Test
  void theMonitorShowsAFailedJobAfterItsPodsAreGone() throws IOException {
    String monitor = site.overlay("monitor", Overlay.MANIFESTS.resolve("parts/monitor"), "");
    paste(
        Page.read("guides/kubernetes.md")
            .block("parts/monitor")
            .replace("k8s-manifests/parts/monitor", monitor));
    String job =
        site.apply(
            "job",
            "orders",
            site.workerImage(),
            List.of("good", "bad"),
            "COMMAND=test {} = good",
            "PARALLELISM=1",
            "FILL_OPTIONS=--max-attempts 1");
    Awaitility.await()
        .atMost(Duration.ofMinutes(5))
        .pollInterval(Duration.ofSeconds(2))
        .until(() -> site.cluster().hasCondition("orders-coordinator", "Failed"));
    site.cluster().kubectl("delete", "-k", job, "--cascade=foreground");
    site.cluster().kubectl("rollout", "status", "deployment/gleaner-monitor", "--timeout=5m");

    String pod =
        site.cluster()
            .get("pods", "-l", "app.kubernetes.io/component=monitor")
            .get(0)
            .at("/metadata/name")
            .asText();
    String metrics =
        "/api/v1/namespaces/%s/pods/%s:9464/proxy/metrics"
            .formatted(site.cluster().namespace(), pod);
    Awaitility.await()
        .atMost(Duration.ofMinutes(1))
        .untilAsserted(() ->
            assertThat(site.cluster().kubectl("get", "--raw", metrics))
                .contains(
                    "gleaner_job_phase{job_name=\"orders\",phase=\"Failed\"} 1.0",
                    "gleaner_monitor_server_up{server=\"broker\"} 1.0"));
  }

  @Test
  void standingWorkersServeAGrowingListWhoseUnreadResultsAreKept() throws IOException {
    Page page = Page.read("guides/kubernetes.md");
    Path source =
        Files.writeString(
            folder.resolve("Shout.java"), Page.read("guides/java-api.md").block("class Shout"));
    String classes = folder.resolve("handler").toString();
    String classpath = System.getProperty("java.class.path");
    assertThat(
            ToolProvider.getSystemJavaCompiler()
                .run(
                    null,
                    null,
                    null,
                    "--release=25",
                    "-cp",
                    classpath,
                    "-d",
                    classes,
                    source.toString()))
        .isZero();
    Files.writeString(
        Files.createDirectories(folder.resolve("handler/META-INF/services"))
            .resolve("io.gleaner.worker.handler.WorkHandler"),
        "Shout\n");
    Files.writeString(
        folder.resolve("Dockerfile"),
        page.block("# Dockerfile").replaceFirst("gleaner-worker:\\S+", site.workerImage()));
    Files.writeString(
        folder.resolve("standing-workers.yaml"),
        page.block("# standing-workers.yaml")
            .replace("namespace: gleaner", "namespace: " + site.cluster().namespace()));
    Files.writeString(folder.resolve(".dockerignore"), "*\n!prices.jar\n");
    List<String> lines =
        page.block("apply -f standing-workers.yaml")
            .replace("docker push", ClusterImages.loadCommand())
            .lines()
            .toList();
    String fill = lines.get(2) + "\n";

    paste("jar cf prices.jar -C handler .\n" + lines.get(0) + "\n" + lines.get(1));
    paste("echo a >ids.txt\n" + fill + "k8s-manifests/run-in-cluster gleaner wait prices");
    String results = paste("echo b >>ids.txt\n" + fill + lines.get(3));

    assertThat(results.lines())
        .map(line -> line.substring(0, 1))
        .containsExactlyInAnyOrder("A", "B");
  }

  private String paste(String lines) {
    String namespace = site.cluster().namespace();
    String script =
        lines
            .replace("-n gleaner", "-n " + namespace)
            .replace(
                "k8s-manifests/run-in-cluster",
                Overlay.MANIFESTS.toAbsolutePath() + "/run-in-cluster -n " + namespace);
    List<String> shell =
        List.of("bash", "-eo", "pipefail", "-c", "cd \"$0\"\n" + script, folder.toString());
    return Programs.run("", site.cluster().asUser(shell)).orThrow();
  }
}
