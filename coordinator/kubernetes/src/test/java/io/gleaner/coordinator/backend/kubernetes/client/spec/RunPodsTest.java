package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.PodSecurityContext;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Toleration;
import io.fabric8.kubernetes.api.model.VolumeMount;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import io.gleaner.coordinator.launch.WorkerProgram;
import io.gleaner.failure.GleanerException;
import io.gleaner.resources.ItemResources;
import io.gleaner.resources.MemorySize;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RunPodsTest {
  private static final ClusterJob JOB = Jobs.of(List.of("echo", "$(HOME)"));
  private static final ImageFacts ROOT_WITH_JAVA =
      ImageFacts.parse("java=25\nmachine=x86_64").needingUser();

  @Test
  void anotherImageGetsAUserTheProgramAndOnlyRestrictedContainers() {
    RunPods pods = new RunPods(JOB, Jobs.settings("spec: {initContainers: [{name: a, image: b}]}"));

    PodSpec pod =
        podOf(pods.forImage(ROOT_WITH_JAVA, new ProgramDelivery(pods, ROOT_WITH_JAVA, "server")));

    assertThat(pod.getSecurityContext().getRunAsUser()).isEqualTo(65_532);
    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertThat(pod.getSecurityContext().getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
    assertThat(pod.getInitContainers())
        .extracting(Container::getImage)
        .containsExactly("b", "docker.io/library/redis:8");
    assertThat(Stream.concat(pod.getInitContainers().stream(), pod.getContainers().stream()))
        .allSatisfy(container -> {
          assertThat(container.getSecurityContext().getAllowPrivilegeEscalation()).isFalse();
          assertThat(container.getSecurityContext().getCapabilities().getDrop())
              .containsExactly("ALL");
        });
    assertThat(pod.getContainers().get(0).getCommand())
        .contains("java")
        .endsWith("/gleaner/program/lib/resources", WorkerProgram.MAIN_CLASS);
    assertThat(pod.getContainers().get(0).getArgs()).endsWith("echo", "$$(HOME)");
    assertThat(pod.getAutomountServiceAccountToken()).isFalse();
  }

  @Test
  void theTemplateSuppliesVolumesPlacementAnAccountAndLabels() {
    String template =
        """
        apiVersion: v1
        kind: Pod
        metadata:
          name: ignored
          labels: {team: vision, kueue.x-k8s.io/queue-name: research}
        spec:
          serviceAccountName: reader
          nodeSelector: {pool: batch}
          tolerations: [{key: spot, operator: Exists}]
          securityContext: {fsGroup: 2000}
          volumes: [{name: data, persistentVolumeClaim: {claimName: scans}}]
          containers:
          - volumeMounts: [{name: data, mountPath: /data}]
        """;

    Job job =
        JobResources.of(new RunPods(JOB, Jobs.settings(template)).forImage(ImageFacts.OWN_WORKER));

    PodSpec pod = job.getSpec().getTemplate().getSpec();
    assertThat(job.getMetadata().getLabels())
        .containsEntry("team", "vision")
        .containsEntry(Labels.QUEUE, "research");
    assertThat(job.getSpec().getTemplate().getMetadata().getLabels())
        .containsEntry("team", "vision")
        .doesNotContainKey(Labels.QUEUE);
    assertThat(pod.getServiceAccountName()).isEqualTo("reader");
    assertThat(pod.getAutomountServiceAccountToken()).isTrue();
    assertThat(pod.getNodeSelector()).containsEntry("pool", "batch");
    assertThat(pod.getTolerations()).extracting(Toleration::getKey).containsExactly("spot");
    assertThat(pod.getSecurityContext().getFsGroup()).isEqualTo(2000);
    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertThat(pod.getContainers().get(0).getVolumeMounts())
        .extracting(VolumeMount::getMountPath)
        .contains("/data", "/run/secrets/gleaner");
  }

  @Test
  void aTemplateMayAskForRoot() {
    RunPods pods = new RunPods(JOB, Jobs.settings("spec: {securityContext: {runAsUser: 0}}"));

    PodSecurityContext security = podOf(pods.forImage(ROOT_WITH_JAVA)).getSecurityContext();

    assertThat(security.getRunAsUser()).isZero();
    assertThat(security.getRunAsNonRoot()).isFalse();
  }

  @Test
  void theNeedsOfAllItemsOfAPodBecomeItsRequests() {
    Container worker =
        workerFor(null, new ItemResources(0.5, 100 * MemorySize.MIB, 0.5, List.of()));

    assertThat(worker.getResources().getRequests())
        .containsOnly(
            Map.entry("cpu", new Quantity("1500m")),
            Map.entry("memory", new Quantity("556Mi")),
            Map.entry("nvidia.com/gpu", new Quantity("2")));
    assertThat(worker.getResources().getLimits())
        .containsOnly(Map.entry("nvidia.com/gpu", new Quantity("2")));
    assertThat(worker.getArgs()).contains("--gpu-devices=0,1");
  }

  @Test
  void theTemplateChoosesTheKindOfGpu() {
    Container worker =
        workerFor(
            "spec: {containers: [{resources: {limits: {amd.com/gpu: 1}}}]}",
            new ItemResources(0, 0, 1, List.of()));

    assertThat(worker.getResources().getLimits())
        .containsOnly(Map.entry("amd.com/gpu", new Quantity("3")));
  }

  @Test
  void theTemplateMayAskForOneMigDevice() {
    String template = "spec: {containers: [{resources: {limits: {nvidia.com/mig-1g.10gb: 1}}}]}";

    for (double gpus : new double[] {0, 0.25}) {
      Container worker = workerFor(template, new ItemResources(0, 0, gpus, List.of()));
      assertThat(worker.getResources().getLimits())
          .containsOnly(Map.entry("nvidia.com/mig-1g.10gb", new Quantity("1")));
    }
    assertThatThrownBy(() -> workerFor(template, new ItemResources(0, 0, 1, List.of())))
        .hasMessageContaining("only one MIG device");
  }

  @Test
  void exportedVariablesTravelInTheSecret() {
    HandlerSettings handler = Jobs.handler().with(JobSettings.ENV, List.of("TOKEN"));
    ClusterJob job = JOB.withPod(pod(handler, Map.of("TOKEN", "t0ps3cret", "OTHER", "x")));

    Job built = JobResources.of(job);

    assertThat(Serialization.asJson(built)).contains("env.TOKEN").doesNotContain("t0ps3cret");
    assertThat(JobResources.secret(job, built).getData())
        .containsOnlyKeys("broker", "ledger", "max-lease", "env.TOKEN")
        .containsEntry("env.TOKEN", JobResources.encoded("t0ps3cret"));
  }

  @Test
  void assignedVariablesTravelInTheSecretAndANewValueReplacesThePods() {
    ClusterJob job = assigning("TOKEN=t0ps3cret");

    Job built = JobResources.of(job);

    assertThat(Serialization.asJson(built))
        .contains("--env-from=GLEANER_ASSIGNMENT_1")
        .doesNotContain("t0ps3cret");
    assertThat(JobResources.secret(job, built).getData())
        .containsEntry("env.GLEANER_ASSIGNMENT_1", JobResources.encoded("TOKEN=t0ps3cret"));
    assertThat(JobResources.of(assigning("TOKEN=other")).getMetadata().getAnnotations())
        .isNotEqualTo(built.getMetadata().getAnnotations());
  }

  private static ClusterJob assigning(String assignment) {
    return JOB.withPod(pod(Jobs.handler().with(JobSettings.ENV, List.of(assignment)), Map.of()));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          'kind: Deployment'                            | is a Deployment
          'volumes: []'                                 | has volumes at its top level
          'spec: {containers: [{name: a}, {name: b}]}'  | has 2 containers
          'spec: {containers: [{command: [x]}]}'        | has command or args
          'spec: {volumes: 3'                           | is not a pod in YAML or JSON
          'spec: {volumes: 3}'                          | is not a pod in YAML or JSON
          """)
  void aWrongTemplateIsRefusedByName(String template, String reason) {
    assertThatThrownBy(() -> new RunPods(JOB, Jobs.settings(template)).template())
        .isInstanceOf(GleanerException.class)
        .hasMessageStartingWith("The pod template pod.yaml " + reason);
  }

  /** Returns the container of a worker that runs three such items at once. */
  private static Container workerFor(@Nullable String template, ItemResources needs) {
    HandlerSettings handler =
        Jobs.handler()
            .withConcurrency(3)
            .with(JobSettings.ITEM_CPUS, needs.cpus())
            .with(JobSettings.ITEM_MEMORY, needs.memoryBytes())
            .with(JobSettings.ITEM_GPUS, needs.gpus())
            .with(JobSettings.GPU_DEVICES, needs.gpuDevices());
    RunPods pods =
        new RunPods(JOB.withPod(pod(handler, Map.of())), Jobs.settings(template, handler, false));
    return podOf(pods.forImage(ImageFacts.OWN_WORKER)).getContainers().get(0);
  }

  private static ClusterJob.WorkerPod pod(HandlerSettings handler, Map<String, String> env) {
    var container = new ClusterJob.ContainerSettings("me/worker:1", "Never", null, null, null);
    return ClusterJob.WorkerPod.of(container, handler, List.of("true"), null, env);
  }

  private static PodSpec podOf(ClusterJob job) {
    return JobResources.of(job).getSpec().getTemplate().getSpec();
  }
}
