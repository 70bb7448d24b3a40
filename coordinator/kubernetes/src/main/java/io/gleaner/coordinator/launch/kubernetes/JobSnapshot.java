package io.gleaner.coordinator.launch.kubernetes;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state of a Kubernetes Job and its pods at one poll.
 *
 * @param job the Job, or null if it does not exist
 * @param refusals the messages of the Job's FailedCreate events, which say why pods were not
 *     created
 */
record JobSnapshot(@Nullable Job job, List<PodState> pods, List<String> refusals) {
  /** The empty snapshot, used before the first poll. */
  static final JobSnapshot NONE = new JobSnapshot(null, List.of(), List.of());

  static JobSnapshot of(KubernetesClient client, @Nullable Job job, Map<String, String> pods) {
    List<PodState> podStates =
        client.resources(Pod.class).withLabels(pods).list().getItems().stream()
            .map(PodState::new)
            .toList();
    if (job == null
        || podStates.size() >= Objects.requireNonNullElse(job.getSpec().getParallelism(), 1)) {
      return new JobSnapshot(job, podStates, List.of());
    }
    List<String> refusals =
        client
            .resources(Event.class)
            .withField("involvedObject.uid", job.getMetadata().getUid())
            .withField("reason", "FailedCreate")
            .list()
            .getItems()
            .stream()
            .map(event -> String.valueOf(event.getMessage()))
            .toList();
    return new JobSnapshot(job, podStates, refusals);
  }

  Optional<String> failure() {
    return condition("FailureTarget")
        .or(() -> condition("Failed"))
        .map(condition -> condition.getReason() == null ? "Failed" : condition.getReason());
  }

  /**
   * Returns true if the Job is Complete or Failed, so its controller will never start another pod.
   */
  boolean finished() {
    return condition("Complete").isPresent() || condition("Failed").isPresent();
  }

  long running() {
    return pods.stream().filter(PodState::running).count();
  }

  /** Returns the number of pods that are running or may still start. */
  long notEnded() {
    return pods.stream().filter(pod -> !pod.ended()).count();
  }

  private Optional<JobCondition> condition(String type) {
    if (job == null || job.getStatus() == null) {
      return Optional.empty();
    }
    return job.getStatus().getConditions().stream()
        .filter(c -> c.getType().equals(type) && Objects.equals(c.getStatus(), "True"))
        .findFirst();
  }
}
