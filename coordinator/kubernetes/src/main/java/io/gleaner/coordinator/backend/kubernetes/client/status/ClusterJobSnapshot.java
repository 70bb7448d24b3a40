package io.gleaner.coordinator.backend.kubernetes.client.status;

import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.api.model.batch.v1.JobCondition;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.gleaner.coordinator.backend.kubernetes.Cluster.WorkerProblem;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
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
 *     created; the latest comes last
 * @param failedMounts the messages of the FailedMount events of one pod that is slow to start
 */
public record ClusterJobSnapshot(
    @Nullable Job job, List<PodState> pods, List<String> refusals, List<String> failedMounts) {
  /** The empty snapshot, used before the first poll. */
  static final ClusterJobSnapshot NONE = new ClusterJobSnapshot(null, List.of(), List.of());

  /** How long a new pod may take to mount its volumes before its events are read. */
  private static final Duration MOUNT_TIME = Duration.ofSeconds(10);

  public ClusterJobSnapshot(@Nullable Job job, List<PodState> pods, List<String> refusals) {
    this(job, pods, refusals, List.of());
  }

  /** Reads the state of the pods with these labels from the cluster. */
  public static ClusterJobSnapshot of(
      KubernetesClient client, @Nullable Job job, Map<String, String> pods) {
    List<PodState> podStates =
        client.resources(Pod.class).withLabels(pods).list().getItems().stream()
            .map(PodState::new)
            .toList();
    boolean tooFew =
        job != null
            && !Objects.equals(job.getSpec().getSuspend(), true)
            && podStates.stream().filter(pod -> !pod.ended()).count()
                < Objects.requireNonNullElse(job.getSpec().getParallelism(), 1);
    return new ClusterJobSnapshot(
        job,
        podStates,
        job != null && tooFew ? events(client, job, "FailedCreate") : List.of(),
        podStates.stream()
            .filter(pod -> pod.isCreatingSince(Instant.now().minus(MOUNT_TIME)))
            .limit(1)
            .flatMap(pod -> events(client, pod.pod(), "FailedMount").stream())
            .toList());
  }

  /** Returns the messages of an object's events with this reason, the latest last. */
  public static List<String> events(KubernetesClient client, HasMetadata object, String reason) {
    return client
        .resources(Event.class)
        .withField("involvedObject.uid", object.getMetadata().getUid())
        .withField("reason", reason)
        .list()
        .getItems()
        .stream()
        .sorted(Comparator.comparing(event -> Objects.toString(event.getLastTimestamp(), "")))
        .map(event -> String.valueOf(event.getMessage()))
        .toList();
  }

  /** Returns what keeps the Job's pods from running. */
  public List<WorkerProblem> problems() {
    List<WorkerProblem> problems = new ArrayList<>(PodProblems.of(pods, currentRefusals()));
    Instant now = Instant.now();
    pods.forEach(pod -> PodProblems.heldBySidecar(pod, now).ifPresent(problems::add));
    failedMounts.forEach(message -> PodProblems.mount(message).ifPresent(problems::add));
    if (job != null && Labels.isQueued(job) && Objects.equals(job.getSpec().getSuspend(), true)) {
      String queue = job.getMetadata().getLabels().get(Labels.QUEUE);
      problems.add(
          new WorkerProblem(
              "queue", "waiting for Kueue to admit the pods from the queue %s.".formatted(queue)));
    }
    return problems;
  }

  /** Returns true if no pod works, and none will until somebody fixes a problem. */
  public boolean stalled() {
    return PodProblems.stalled(pods, currentRefusals());
  }

  /** Events outlive their cause, and mean nothing once the controller wants no more pods. */
  private List<String> currentRefusals() {
    boolean ending =
        finished() || failure().isPresent() || pods.stream().anyMatch(PodState::succeeded);
    return ending ? List.of() : refusals;
  }

  /** Returns why the Job has failed or is about to fail. */
  public Optional<String> failure() {
    return condition("FailureTarget")
        .or(() -> condition("Failed"))
        .map(condition -> condition.getReason() == null ? "Failed" : condition.getReason());
  }

  /**
   * Returns true if the Job is Complete or Failed, so its controller will never start another pod.
   */
  public boolean finished() {
    return condition("Complete").isPresent() || condition("Failed").isPresent();
  }

  /** Returns how many pods have a running worker. */
  public long running() {
    return pods.stream().filter(PodState::running).count();
  }

  /** Returns the number of pods that are running or may still start. */
  public long notEnded() {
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
