package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.Cluster;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.backend.kubernetes.ClusterServer;
import io.gleaner.coordinator.backend.kubernetes.RunSettings;
import io.gleaner.coordinator.backend.kubernetes.client.FakeApiServer;
import io.gleaner.failure.Notices;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What reaches the API server in namespaces with rules of their own. */
class PodAdmissionTest {
  private static final ClusterJob JOB = Jobs.of(List.of("true"));
  private static final RunSettings SETTINGS =
      Jobs.settings(null, Jobs.handler(), /* privateServer= */ true);

  @TempDir private Path folder;
  private FakeApiServer api;
  private Cluster cluster;

  @BeforeEach
  void connect() throws IOException {
    api = new FakeApiServer(null, true);
    cluster = api.connect(folder, Notices.NONE);
  }

  @AfterEach
  void close() {
    cluster.close();
    api.close();
  }

  @Test
  void aQuotaThatDemandsLimitsGetsThemForEveryContainer() {
    api.setQuota("{\"limits.cpu\": \"1\", \"limits.memory\": \"4Gi\"}");

    PodSpec pod = submitWithProgram();

    Map<String, Quantity> limits =
        Map.of("cpu", new Quantity("500m"), "memory", new Quantity("256Mi"));
    assertThat(List.of(pod.getContainers().get(0), pod.getInitContainers().get(0)))
        .allSatisfy(
            container -> assertThat(container.getResources().getLimits()).isEqualTo(limits));
    assertThat(deployServer()).contains("\"cpu\":\"500m\"");
  }

  @Test
  void aRunThatCanNeverFitIsRefusedBeforeAnythingIsCreated() {
    api.setQuota("{\"limits.memory\": \"400Mi\"}");

    assertThatThrownBy(() -> cluster.runs().check(JOB, SETTINGS))
        .hasMessageContaining("--server-memory");
    assertThat(api.job()).isNull();
    assertThat(api.objects.keys()).isEmpty();
  }

  @Test
  void runningPodsAreKeptWhenAQuotaChanges() {
    assertThat(cluster.submit(JOB)).isTrue();
    api.setQuota("{\"limits.cpu\": \"2\"}");

    assertThat(cluster.submit(JOB)).isFalse();
  }

  @Test
  void aJobWhosePodsAreRefusedIsFittedAnewWhenItIsSubmittedAgain() {
    assertThat(cluster.submit(JOB)).isTrue();
    api.setQuota("{\"limits.cpu\": \"2\"}");
    api.show(List.of(), List.of("{\"message\": \"failed quota: q: must specify limits.cpu\"}"));

    assertThat(cluster.submit(JOB)).isTrue();
    assertThat(Serialization.asJson(requireNonNull(api.job()))).contains("\"cpu\":\"500m\"");
  }

  @Test
  void aUserWhoMayNotListTheLimitsGetsThePodsOfEarlierReleases() {
    api.fail("GET limitranges", 1, 403, "Forbidden", "limitranges is forbidden");

    Container worker = submitWithProgram().getContainers().get(0);

    assertThat(worker.getResources().getRequests()).containsOnlyKeys("memory");
  }

  @Test
  void onOpenShiftNoPodNamesAUser() {
    assertThat(deployServer()).contains("runAsUser", "fsGroup\"");
    api.beOpenShift();

    assertThat(List.of(deployServer(), Serialization.asJson(submitWithProgram())))
        .allSatisfy(pod ->
            assertThat(pod)
                .contains("\"runAsNonRoot\":true")
                .doesNotContain("runAsUser", "runAsGroup", "fsGroup\""));
  }

  /** Submits workers in an image that needs the program and runs as an acceptable user. */
  private PodSpec submitWithProgram() {
    ImageFacts facts = ImageFacts.parse("java=25\nmachine=x86_64");
    RunPods pods = new RunPods(JOB, SETTINGS);
    assertThat(cluster.submit(pods.forImage(facts, new ProgramDelivery(pods, facts, "server"))))
        .isTrue();
    return requireNonNull(api.job()).getSpec().getTemplate().getSpec();
  }

  /** Returns the server's pod as JSON. */
  private String deployServer() {
    ClusterServer.Login login = new ClusterServer.Login("id", "password");
    cluster.runs().server(JOB.name(), login).deploy(JOB, SETTINGS, Notices.NONE);
    return api.objects.get("statefulsets/gleaner-server-thumbs").at("/spec/template").toString();
  }
}
