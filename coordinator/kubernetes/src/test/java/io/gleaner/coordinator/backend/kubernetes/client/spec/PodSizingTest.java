package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static io.gleaner.coordinator.backend.kubernetes.client.spec.Jobs.gib;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceRequirements;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.input.ItemCursor;
import io.gleaner.coordinator.input.ItemSource;
import io.gleaner.item.Size;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class PodSizingTest {
  private static final HandlerSettings BY_MEMORY =
      Jobs.handler().withPlaceholder(JobSettings.ITEM_MEMORY, "{}");

  @Test
  void onlyThePodsForGpuItemsHoldGpus() {
    PodSizing sizing = Jobs.sizing(template("limits: {amd.com/gpu: 1}"), Jobs.perItem());
    Size least = new Size(0, 0, 1001);

    Container with = worker(sizing.pods(new PodSize(gib(4, 2), least, 1)));
    Container without = worker(sizing.pods(new PodSize(gib(1, 0), Size.NONE, 1)));

    assertThat(with.getResources().getRequests())
        .isEqualTo(Map.of("memory", new Quantity("4352Mi"), "amd.com/gpu", new Quantity("2")));
    assertThat(with.getArgs())
        .containsAll(Jobs.perItem().forWorker(gib(4, 2), least).workerOptions())
        .contains("--gpu-devices=0,1");
    assertThat(without.getResources().getLimits())
        .isEqualTo(Map.of("amd.com/gpu", new Quantity("0")));
    assertThat(without.getEnv()).contains(new EnvVar("CUDA_VISIBLE_DEVICES", "", null));
  }

  @Test
  void aLimitInTheTemplateIsTheCapacityOfEveryPod() {
    PodSizing sizing = Jobs.sizing(template("limits: {memory: 2304Mi}"), BY_MEMORY);

    assertThat(sizing.largest().memoryBytes()).isEqualTo(2L << 30);
    assertThat(capacity(sizing.fixedPods().orElseThrow())).isEqualTo(gib(2, 0));
  }

  @Test
  void aRequestInTheTemplateIsAMinimum() {
    PodSizing sizing = Jobs.sizing(template("requests: {memory: 2304Mi}"), BY_MEMORY);

    assertThat(sizing.fixedPods()).isEmpty();
    assertThat(sizing.capacityFor(gib(1, 0))).isEqualTo(gib(2, 0));
    assertThat(sizing.capacityFor(gib(9000, 0))).isEqualTo(gib(9000, 0));
  }

  @Test
  void aPodHasWholeGpusAndAtMostOneMigDevice() {
    PodSizing sizing = Jobs.sizing(template("limits: {nvidia.com/mig-1g.10gb: 1}"), Jobs.perItem());

    assertThat(sizing.capacityFor(new Size(0, 0, 250)).milliGpus()).isEqualTo(1000);
    assertThat(sizing.largest().milliGpus()).isEqualTo(1000);
  }

  @Test
  void aConstantBeyondTheLimitIsRefused() {
    HandlerSettings handler = Jobs.perItem().with(JobSettings.ITEM_MEMORY, 2L << 30);

    assertThatThrownBy(() -> Jobs.sizing(template("limits: {memory: 1Gi}"), handler))
        .hasMessageStartingWith("--item-memory is");
  }

  @Test
  void appliedPodsHoldTheLargestItemOrTheSmallestInEverySlot() {
    assertThat(capacity(applied("", "1G", "9G"))).isEqualTo(gib(9, 0));
    assertThat(capacity(applied("", "2G", "3G"))).isEqualTo(gib(8, 0));
    assertThat(capacity(applied("limits: {memory: 5376Mi}", "2G", "3G"))).isEqualTo(gib(5, 0));
  }

  @Test
  void anAppliedItemBeyondTheLimitIsRefused() {
    assertThatThrownBy(() -> applied("limits: {memory: 5376Mi}", "1G", "9G"))
        .hasMessageStartingWith("Item 2 of thumbs needs 9");
  }

  private static ClusterJob applied(String resources, String... items) {
    HandlerSettings handler = BY_MEMORY.withConcurrency(4);
    try (ItemCursor cursor = ItemSource.of(List.of(items)).items()) {
      return new PodSizing(
              Jobs.running(handler, template(resources)),
              handler,
              Optional.empty(),
              new ResourceRequirements())
          .podsFor(cursor);
    }
  }

  private static String template(String resources) {
    return "spec: {containers: [{resources: {%s}}]}".formatted(resources);
  }

  private static Size capacity(ClusterJob job) {
    return PodSizing.sizeOf(JobResources.of(job)).capacity();
  }

  private static Container worker(ClusterJob job) {
    return JobResources.of(job).getSpec().getTemplate().getSpec().getContainers().get(0);
  }
}
