package io.gleaner.faults.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.servers.Promised;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the plain example with the commands of the guide, but in a namespace of its own. */
@Tag("kubernetes")
@Timeout(1_200)
class PlainExampleE2E {
  private static final String EXAMPLE = "examples/plain-job.yaml";

  // Only root could delete the servers' volumes.
  @TempDir(cleanup = CleanupMode.NEVER)
  private Path folder;

  @Test
  void theCoordinatorsLogHasEveryResultAndTheWorkersComplete() throws IOException {
    ClusterNamespace.missing().ifPresent(why -> Promised.missing("kubernetes", why));
    try (Installation site = new Installation(folder)) {
      site.install();
      ClusterNamespace cluster = site.cluster();
      Path example =
          Files.writeString(
              folder.resolve("plain-job.yaml"),
              Files.readString(Overlay.MANIFESTS.resolve(EXAMPLE))
                  .replace("namespace: gleaner", "namespace: " + cluster.namespace())
                  .replaceAll("(image: gleaner-\\w+):.*", "$1:" + ClusterImages.tag()));
      String commands =
          Page.read("guides/kubernetes.md")
              .block(EXAMPLE)
              .replace("k8s-manifests/" + EXAMPLE, example.toString())
              .replace("-n gleaner", "-n " + cluster.namespace());

      String log = Programs.run("", cluster.asUser(List.of("bash", "-ec", commands))).orThrow();

      assertThat(log.lines().filter(line -> line.matches("\\d+:[ \\d]*")))
          .contains("100: 2 2 5 5")
          .map(line -> Integer.valueOf(line.substring(0, line.indexOf(':'))))
          .containsExactlyInAnyOrderElementsOf(IntStream.rangeClosed(1, 100).boxed().toList());
      cluster.kubectl("wait", "job/plain-worker", "--for=condition=Complete", "--timeout=5m");
    }
  }
}
