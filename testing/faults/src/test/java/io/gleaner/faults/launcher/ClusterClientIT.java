package io.gleaner.faults.launcher;

import static org.assertj.core.api.Assertions.assertThat;

import io.gleaner.faults.control.Coordination;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the Kubernetes client, which is loaded from its own folder, finds all its dependencies
 * there.
 */
@Timeout(300)
@Tag("quick")
class ClusterClientIT {
  private static final Map<String, String> SERVERS =
      Map.of(
          "GLEANER_BROKER", "amqp://gleaner:word@127.0.0.1:1",
          "GLEANER_LEDGER", "redis://:word@127.0.0.1:1",
          "GLEANER_CLUSTER_BROKER", "broker",
          "GLEANER_CLUSTER_LEDGER", "ledger");

  private static final String KUBECONFIG =
      """
      apiVersion: v1
      kind: Config
      clusters: [{name: c, cluster: {server: "https://127.0.0.1:1"}}]
      users: [{name: u, user: {token: none}}]
      contexts: [{name: x, context: {cluster: c, user: u}}]
      current-context: x
      """;

  @TempDir private Path folder;

  @Test
  void aClusterThatDoesNotAnswerIsNamed() throws Exception {
    try (Coordination here = new Coordination(folder, SERVERS)) {
      here.write("items", "1\n");
      here.write("kubeconfig", KUBECONFIG);
      int code =
          here.exitOf(
              "run --on kubernetes --kubeconfig kubeconfig --image any -p 1 -a items -- true"
                  .split(" "));
      assertThat(Files.readString(folder.resolve("command.log")))
          .startsWith("gleaner: The cluster at https://127.0.0.1:1/ cannot be reached");
      assertThat(code).isEqualTo(1);
    }
  }
}
