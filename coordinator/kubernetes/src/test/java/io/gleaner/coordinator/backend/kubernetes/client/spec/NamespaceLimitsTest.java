package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.LimitRange;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuota;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.RunSettings.ServerSettings;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A namespace is written as the spec of a quota, or as an item of a LimitRange. A result is the CPU
 * and then the memory, each as request/limit.
 */
class NamespaceLimitsTest {
  private final List<String> notices = new ArrayList<>();

  @ParameterizedTest(name = "{0}")
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          small requests by default               | hard: {}                                          | {}                          | 100m/- 256Mi/-
          a limit alone is also the request       | hard: {}                                          | limits: {memory: 1Gi}       | 100m/- 1024Mi/1024Mi
          a quota on requests needs no limits     | hard: {cpu: 4, requests.memory: 4Gi}              | {}                          | 100m/- 256Mi/-
          a quota on limits gets the stated need  | hard: {limits.cpu: 64, limits.memory: 8Gi}        | requests: {memory: 1Gi}     | 100m/2 1024Mi/1024Mi
          the pods share a small CPU quota        | hard: {limits.cpu: 4}                             | {}                          | 100m/750m 256Mi/-
          fewer pods rather than starved ones     | hard: {limits.cpu: 2}                             | {}                          | 100m/500m 256Mi/-
          a CPU limit is never below the request  | hard: {limits.cpu: 8}                             | requests: {cpu: 3}          | 3/3 256Mi/-
          the quota of other pods is ignored      | hard: {limits.memory: 1Gi}, scopes: [Terminating] | {}                          | 100m/- 256Mi/-
          a default limit grows to the request    | type: Container, default: {memory: 512Mi}         | requests: {memory: 1280Mi}  | 100m/- 1280Mi/1280Mi
          the defaults of the namespace are kept  | type: Container, default: {cpu: 2}, defaultRequest: {cpu: 1} | {}               | 1/2 256Mi/-
          a default request stays below the limit | type: Container, default: {memory: 200Mi}         | {}                          | 100m/- 200Mi/200Mi
          a request rises to the minimum          | type: Container, min: {cpu: 250m}                 | requests: {cpu: 50m}        | 250m/- 256Mi/-
          a request rises to keep the ratio       | type: Container, maxLimitRequestRatio: {cpu: 4}   | {}                          | 500m/2 256Mi/-
          a maximum for pods demands a limit      | type: Pod, max: {cpu: 1}                          | {}                          | 100m/1 256Mi/-
          """)
  void aWorkerIsFitted(String rule, String namespace, String wanted, String fitted) {
    assertThat(text(worker(limits(namespace), wanted))).isEqualTo(fitted);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hard: {limits.memory: 8Gi}           | {}                                             | Give --item-memory
          hard: {requests.cpu: 2}              | requests: {cpu: 4}                             | needs 4 of requests.cpu, but the whole quota of namespace batch is 2. Change --cpu, --item-cpus
          type: Container, max: {memory: 1Gi}  | requests: {memory: 2Gi}                        | demands at most 1024Mi. Change --memory, --item-memory
          type: Container, min: {memory: 1Gi}  | limits: {memory: 512Mi}                        | demands at least 1024Mi. Change --memory
          hard: {}                             | requests: {memory: 2Gi}, limits: {memory: 1Gi} | more than its limit of 1024Mi
          """)
  void aWorkerThatCannotBeFittedIsRefusedWithAdvice(String namespace, String wanted, String why) {
    assertRefused(() -> worker(limits(namespace), wanted), why);
  }

  @Test
  void onlyALimitThatGleanerChoosesIsAnnounced() {
    worker(limits("type: Container, default: {cpu: 2, memory: 512Mi}"), "requests: {memory: 1Gi}");

    assertThat(notices)
        .containsExactly(
            "to fit namespace batch, each worker's pod gets a memory limit of 1024Mi.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hard: {}                                             | 2Gi | 100m/1 256Mi/2048Mi
          type: Container, max: {cpu: 500m, memory: 1Gi}       | 2Gi | 100m/500m 256Mi/1024Mi
          type: Container, max: {cpu: 50m}                     | 2Gi | 50m/50m 256Mi/2048Mi
          type: Container, maxLimitRequestRatio: {memory: 2}   | 2Gi | 100m/1 1024Mi/2048Mi
          hard: {limits.cpu: 1, limits.memory: 2Gi}            | 2Gi | 100m/500m 256Mi/1024Mi
          hard: {limits.memory: 4Gi}                           | 3Gi | 100m/1 256Mi/3072Mi
          """)
  void theServerIsFitted(String namespace, String memory, String fitted) {
    assertThat(text(server(limits(namespace), memory))).isEqualTo(fitted);
  }

  @Test
  void aServerMemoryThatTheUserChoseIsNeverLowered() {
    assertRefused(
        () -> server(limits("type: Container, max: {memory: 1Gi}"), "3Gi"),
        "at most 1024Mi. Change --server-memory.");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          hard: {limits.memory: 2Gi} | needs 2560Mi of limits.memory
          hard: {pods: 1}            | fewer than two pods
          """)
  void aWorkerThatWouldWaitForTheServerToEndIsRefused(String namespace, String why) {
    NamespaceLimits limits = limits(namespace);
    ResourceRequirements server = server(limits, "2Gi");
    ResourceRequirements worker = worker(limits, "limits: {memory: 1536Mi}");

    assertRefused(() -> limits.requireRoomForBoth(server, worker), why);
  }

  private static void assertRefused(ThrowingCallable fitting, String why) {
    assertThatThrownBy(fitting)
        .hasMessageContaining(why)
        .isInstanceOfSatisfying(
            GleanerException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.CONFIGURATION));
  }

  private static NamespaceLimits limits(String namespace) {
    boolean isQuota = namespace.startsWith("hard");
    String spec = (isQuota ? "spec: {%s}" : "spec: {limits: [{%s}]}").formatted(namespace);
    return new NamespaceLimits(
        "batch",
        isQuota ? List.of() : List.of(Serialization.unmarshal(spec, LimitRange.class)),
        isQuota ? List.of(Serialization.unmarshal(spec, ResourceQuota.class)) : List.of());
  }

  /** Fits one of four workers that each run two items at once. */
  private ResourceRequirements worker(NamespaceLimits limits, String wanted) {
    String yaml = "---\n" + (wanted.equals("{}") ? wanted : "{" + wanted + "}");
    ResourceRequirements worker = Serialization.unmarshal(yaml, ResourceRequirements.class);
    limits.fitWorker(worker, /* pods= */ 4, /* items= */ 2, Notices.to(notices::add));
    return worker;
  }

  private ResourceRequirements server(NamespaceLimits limits, String memory) {
    ServerSettings settings = new ServerSettings("redis", memory, "1Gi", null);
    ResourceRequirements server =
        ServerResources.basePod(settings).getContainers().get(0).getResources();
    limits.fitServer(server, Notices.to(notices::add));
    return server;
  }

  private static String text(ResourceRequirements resources) {
    return "%s/%s %s/%s"
        .formatted(
            text(resources.getRequests(), "cpu"),
            text(resources.getLimits(), "cpu"),
            text(resources.getRequests(), "memory"),
            text(resources.getLimits(), "memory"));
  }

  private static String text(Map<String, Quantity> quantities, String resource) {
    return quantities.containsKey(resource) ? quantities.get(resource).toString() : "-";
  }
}
