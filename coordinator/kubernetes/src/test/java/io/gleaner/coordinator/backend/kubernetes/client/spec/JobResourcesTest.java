package io.gleaner.coordinator.backend.kubernetes.client.spec;

import static org.assertj.core.api.Assertions.assertThat;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.EnvVar;
import io.fabric8.kubernetes.api.model.PodSpec;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.PodFailurePolicyRule;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.gleaner.coordinator.backend.kubernetes.ClusterJob;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

class JobResourcesTest {
  private static final List<String> COMMAND = List.of("convert", "{}", "{.}.jpg");

  private final Job job = JobResources.of(Jobs.of(COMMAND));

  @Test
  void theKubeletExpandsVariablesInAManifestsCommandAndNothingElse() {
    List<String> command = List.of("$(MODE)", "$$(MODE)", "$(basename $1) $$");
    Job job = JobResources.of(Jobs.of(command, "{}"));
    assertThat(job.getSpec().getTemplate().getSpec().getContainers().get(0).getArgs())
        .endsWith("$(MODE)", "$$(MODE)", "$$(basename $$1) $$$$");
  }

  @Test
  void isAWorkQueueWithoutCompletions() {
    assertThat(job.getSpec().getParallelism()).isEqualTo(4);
    assertThat(job.getSpec().getCompletions()).isNull();
    assertThat(job.getSpec().getCompletionMode()).isNull();
    assertThat(job.getSpec().getBackoffLimit()).isEqualTo(6);
    assertThat(job.getSpec().getActiveDeadlineSeconds()).isEqualTo(600);
    assertThat(pod(job).getRestartPolicy()).isEqualTo("Never");
  }

  @Test
  void failsTheJobByTheExitCodesThatSayItIsNoUse() {
    List<PodFailurePolicyRule> rules = job.getSpec().getPodFailurePolicy().getRules();
    assertThat(rules)
        .extracting(PodFailurePolicyRule::getAction)
        .containsExactly("FailJob", "Ignore", "Ignore");
    assertThat(rules.get(0).getOnExitCodes().getValues()).containsExactly(2, 3);
    assertThat(rules.get(1).getOnExitCodes().getValues()).containsExactly(75);
    assertThat(rules.get(2).getOnPodConditions().get(0).getType()).isEqualTo("DisruptionTarget");
  }

  @Test
  void passwordsAreInTheSecretAndNowhereElse() {
    assertThat(Serialization.asJson(job)).doesNotContain(Jobs.PASSWORD);
    assertThat(container(job).getEnv())
        .filteredOn(variable -> variable.getName().startsWith("GLEANER_BROKER"))
        .extracting(EnvVar::getValue)
        .containsExactly("/run/secrets/gleaner/broker");
  }

  @Test
  void theProfileRestrictedAllowsItsPods() {
    PodSpec pod = pod(job);
    Container container = container(job);
    assertThat(pod.getAutomountServiceAccountToken()).isFalse();
    assertThat(pod.getSecurityContext().getRunAsNonRoot()).isTrue();
    assertThat(pod.getSecurityContext().getSeccompProfile().getType()).isEqualTo("RuntimeDefault");
    assertThat(container.getSecurityContext().getAllowPrivilegeEscalation()).isFalse();
    assertThat(container.getSecurityContext().getReadOnlyRootFilesystem()).isTrue();
    assertThat(container.getSecurityContext().getCapabilities().getDrop()).containsExactly("ALL");
  }

  @Test
  void aWorkerIsNamedAsItsPod() {
    assertThat(container(job).getArgs())
        .containsExactly(
            "--job",
            "thumbs",
            "--uid",
            "u1",
            "--id",
            "$(GLEANER_POD)",
            "--await-servers",
            "1m",
            "--drain=5000ms",
            "--",
            "convert",
            "{}",
            "{.}.jpg");
  }

  @Test
  void whatLooksLikeAVariableInTheCommandIsLeftToTheCommand() {
    Job shell = JobResources.of(Jobs.of(List.of("sh", "-c", "echo $(HOME) $1 $$")));
    assertThat(container(shell).getArgs()).last().isEqualTo("echo $$(HOME) $$1 $$$$");
  }

  @Test
  void anotherSpecHasAnotherDigest() {
    Job same = JobResources.of(Jobs.of(COMMAND));
    Job other = JobResources.of(Jobs.of(List.of("true")));
    assertThat(digest(job)).isEqualTo(digest(same)).isNotEqualTo(digest(other));
  }

  @Test
  void anotherMaxLeaseReplacesNoPod() {
    ClusterJob longer = Jobs.of(COMMAND, null, Duration.ofHours(8));

    assertThat(digest(JobResources.of(longer))).isEqualTo(digest(job));
    assertThat(JobResources.secret(longer, job).getData())
        .containsEntry("max-lease", JobResources.encoded("28800s"));
  }

  @Test
  void podsAreProtectedFromEvictionUnlessTheTemplateSaysOtherwise() {
    String template =
        """
        {"metadata": {"annotations": {"karpenter.sh/do-not-disrupt": "false"}},
         "spec": {"tolerations": [{"key": "node.kubernetes.io/not-ready", "tolerationSeconds": 9}]}}
        """;
    Job own = JobResources.of(Jobs.of(COMMAND, template, Duration.ofHours(2)));

    assertThat(job.getSpec().getTemplate().getMetadata().getAnnotations())
        .containsEntry("karpenter.sh/do-not-disrupt", "true");
    assertThat(own.getSpec().getTemplate().getMetadata().getAnnotations())
        .containsEntry("karpenter.sh/do-not-disrupt", "false")
        .containsEntry("cluster-autoscaler.kubernetes.io/safe-to-evict", "false");
    assertThat(pod(own).getTolerations())
        .extracting(it -> it.getKey() + " " + it.getTolerationSeconds())
        .containsExactly("node.kubernetes.io/not-ready 9", "node.kubernetes.io/unreachable 7200");
  }

  @Test
  void sharedMemoryIsAsLargeAsThePodsMemoryUnlessTheTemplateMountsIt() {
    String own =
        "{\"spec\": {\"containers\": [{\"volumeMounts\": [{\"name\": \"mine\", \"mountPath\": \"/dev/shm\"}]}]}}";

    assertThat(sharedMemory(JobResources.of(Jobs.of(COMMAND, own)))).containsExactly("mine");
    Job plain = JobResources.of(Jobs.of(COMMAND, "{}"));
    assertThat(pod(plain).getVolumes())
        .filteredOn(volume -> sharedMemory(plain).contains(volume.getName()))
        .singleElement()
        .satisfies(volume -> {
          assertThat(volume.getEmptyDir().getMedium()).isEqualTo("Memory");
          assertThat(volume.getEmptyDir().getSizeLimit()).isNull();
        });
  }

  private static List<String> sharedMemory(Job job) {
    return pod(job).getContainers().get(0).getVolumeMounts().stream()
        .filter(mount -> mount.getMountPath().equals("/dev/shm"))
        .map(mount -> mount.getName())
        .toList();
  }

  @Test
  void shortLeasesDoNotShortenTheTimeOnALostNode() {
    assertThat(pod(JobResources.of(Jobs.of(COMMAND, null, Duration.ofMinutes(1)))).getTolerations())
        .isEmpty();
  }

  @Test
  void labelsInAnotherOrderHaveTheSameDigest() {
    String template = "{\"metadata\": {\"labels\": {%s, %s}}}";
    String team = "\"team\": \"a\"";
    String stage = "\"stage\": \"b\"";
    Job one = JobResources.of(Jobs.of(COMMAND, template.formatted(team, stage)));
    Job other = JobResources.of(Jobs.of(COMMAND, template.formatted(stage, team)));
    assertThat(Serialization.asJson(one.getSpec()))
        .isNotEqualTo(Serialization.asJson(other.getSpec()));
    assertThat(digest(one)).isEqualTo(digest(other));
  }

  @Test
  void whatATemplateSaysIsKept() {
    String template =
        """
        {"spec": {"nodeSelector": {"disk": "ssd"}, "containers": [{"name": "convert",
          "command": ["convert"], "env": [{"name": "LANG", "value": "C"}],
          "resources": {"requests": {"cpu": "2"}}}]}}
        """;
    Job applied = JobResources.of(Jobs.of(COMMAND, template));
    assertThat(pod(applied).getNodeSelector()).containsEntry("disk", "ssd");
    assertThat(container(applied).getName()).isEqualTo("convert");
    assertThat(container(applied).getCommand()).isEmpty();
    assertThat(container(applied).getEnv()).extracting(EnvVar::getName).contains("LANG");
    assertThat(container(applied).getResources().getRequests()).containsKeys("cpu", "memory");
    assertThat(applied.getSpec().getPodFailurePolicy().getRules().get(0).getOnExitCodes())
        .extracting(rule -> rule.getContainerName())
        .isEqualTo("convert");
  }

  private static String digest(Job of) {
    return of.getMetadata().getAnnotations().getOrDefault(Labels.DIGEST, "");
  }

  private static PodSpec pod(Job of) {
    return of.getSpec().getTemplate().getSpec();
  }

  private static Container container(Job of) {
    return pod(of).getContainers().get(0);
  }
}
