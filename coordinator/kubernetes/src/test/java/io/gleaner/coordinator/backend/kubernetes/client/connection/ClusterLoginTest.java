package io.gleaner.coordinator.backend.kubernetes.client.connection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.client.FakeApiServer;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What reaches the API server for each way of logging in that a kubeconfig offers. */
class ClusterLoginTest {
  @TempDir private Path folder;
  private final FakeApiServer server;
  private final List<String> notices = new CopyOnWriteArrayList<>();

  ClusterLoginTest() throws IOException {
    server = new FakeApiServer(null, true);
  }

  @AfterEach
  void stop() {
    server.close();
  }

  @Test
  void aPluginsWarningIsShownAndItsTokenIsUsed() throws IOException {
    try (Cluster cluster = connect(plugin("echo deprecated >&2; " + printToken("abc")))) {
      assertThat(cluster.workers()).isEmpty();
      assertThat(server.header("Authorization")).containsExactly("Bearer abc");
      assertThat(notices).containsExactly("sh: deprecated");
    }
  }

  @Test
  void aPluginRunsAgainWhenItsTokenIsRejected() throws IOException {
    String script = "echo >>\"$0.runs\"; " + printToken("run-$(wc -l <\"$0.runs\" | tr -d ' ')");
    try (Cluster cluster = connect(plugin(script))) {
      // The client repeats a rejected request once by itself, with the same token.
      server.fail("GET pods", 2, 401, "Unauthorized", "Unauthorized");
      assertThat(cluster.workers()).isEmpty();
      assertThat(server.header("Authorization")).containsExactly("Bearer run-2");
    }
  }

  @Test
  void aPluginThatFailsIsNamed() throws IOException {
    String user = plugin("exit 7");
    assertThatThrownBy(() -> connect(user))
        .isInstanceOf(GleanerException.class)
        .hasMessageContaining("credential plugin sh failed with exit code 7");
  }

  @Test
  void aTokenFileIsFoundBesideTheKubeconfigAndMayBeRotated() throws IOException {
    Files.writeString(folder.resolve("token"), "first\n");
    try (Cluster cluster = connect("tokenFile: token")) {
      assertThat(cluster.workers()).isEmpty();
      assertThat(server.header("Authorization")).containsExactly("Bearer first");
      Files.writeString(folder.resolve("token"), "second\n");
      assertThat(cluster.workers()).isEmpty();
      assertThat(server.header("Authorization")).containsExactly("Bearer second");
    }
  }

  @Test
  void anotherUserIsImpersonated() throws IOException {
    try (Cluster cluster = connect("token: t, as: anna, as-groups: [a, b], as-uid: u7")) {
      assertThat(cluster.workers()).isEmpty();
      assertThat(server.header("Impersonate-User")).containsExactly("anna");
      assertThat(server.header("Impersonate-Group")).containsExactly("a", "b");
      assertThat(server.header("Impersonate-Uid")).containsExactly("u7");
    }
  }

  @Test
  void requestsGoToTheProxyUrl() throws IOException {
    try (FakeApiServer proxy = new FakeApiServer(null, true)) {
      String fields = "server: \"%s\", proxy-url: \"%s\"".formatted(server.url(), proxy.url());
      try (Cluster cluster = server.connect(folder, fields, "token: t", Notices.to(notices::add))) {
        assertThat(cluster.workers()).isEmpty();
      }
      assertThat(proxy.asked("GET pods")).isEqualTo(1);
      assertThat(server.asked("GET pods")).isZero();
    }
  }

  @Test
  void aConflictOnAResourceQuotaIsRetried() throws IOException {
    server.fail("POST jobs", 2, 409, "Conflict", "Operation cannot be fulfilled on resourcequotas");
    try (Cluster cluster = connect("token: t")) {
      assertThat(cluster.submit(Jobs.of(List.of("true")))).isTrue();
      assertThat(server.asked("POST jobs")).isEqualTo(3);
    }
  }

  private Cluster connect(String user) throws IOException {
    return server.connect(
        folder, "server: \"" + server.url() + "\"", user, Notices.to(notices::add));
  }

  private String plugin(String script) throws IOException {
    Path file = Files.writeString(folder.resolve("the plugin"), script);
    return "exec: {apiVersion: client.authentication.k8s.io/v1, command: sh, args: [\"%s\"]}"
        .formatted(file);
  }

  private static String printToken(String token) {
    return "printf '{\"status\":{\"token\":\"%s\"}}' \"" + token + "\"";
  }
}
