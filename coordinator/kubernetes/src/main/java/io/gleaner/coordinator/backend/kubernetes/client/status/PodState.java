package io.gleaner.coordinator.backend.kubernetes.client.status;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import io.gleaner.coordinator.backend.kubernetes.client.spec.Labels;
import io.gleaner.ledger.FailedAttempt;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads the state of a worker from its pod's status. */
public record PodState(Pod pod, PodStatus status) {
  /** The exit code of a container that was ended by SIGKILL. */
  static final int KILLED = 137;

  private static final String INITIALIZING = "PodInitializing";

  public PodState(Pod pod) {
    this(pod, Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new));
  }

  public String name() {
    return pod.getMetadata().getName();
  }

  /** Returns the image of the container that {@link #waiting} describes. */
  String image() {
    return stuckInitContainer().map(ContainerStatus::getImage).orElseGet(worker()::getImage);
  }

  /** Returns the digest of the worker's image, once the node has pulled it. */
  public Optional<String> imageDigest() {
    return status.getContainerStatuses().stream()
        .filter(container -> container.getName().equals(worker().getName()))
        .map(container -> String.valueOf(container.getImageID()))
        .filter(id -> id.matches(".*sha256:[0-9a-f]{64}"))
        .map(id -> id.substring(id.length() - 64, id.length() - 52))
        .findFirst();
  }

  public boolean running() {
    return state().map(ContainerState::getRunning).isPresent();
  }

  /** Returns true if the worker's container has terminated or the pod is in a final phase. */
  public boolean ended() {
    return terminated().isPresent()
        || Objects.equals(status.getPhase(), "Succeeded")
        || Objects.equals(status.getPhase(), "Failed");
  }

  public boolean succeeded() {
    return terminated().filter(end -> Objects.equals(end.getExitCode(), 0)).isPresent();
  }

  /** Returns true if the pod runs or may still start, and is not being deleted. */
  public boolean live() {
    return !ended() && !deleted();
  }

  /** Returns true if the cluster has ended the pod for its own reasons, as by an eviction. */
  public boolean disrupted() {
    return status.getConditions().stream()
        .anyMatch(it ->
            it.getType().equals("DisruptionTarget") && Objects.equals(it.getStatus(), "True"));
  }

  /** Returns the name of the pod's Kubernetes Job. */
  public Optional<String> job() {
    return Optional.ofNullable(pod.getMetadata().getLabels().get("job-name"));
  }

  /** Returns true if the pod is marked for deletion. */
  public boolean deleted() {
    return pod.getMetadata().getDeletionTimestamp() != null;
  }

  /**
   * Returns how the worker's container terminated, if it has. All its processes are gone by then.
   */
  public Optional<ContainerStateTerminated> terminated() {
    return state().map(ContainerState::getTerminated);
  }

  /**
   * Returns true if nothing runs under this pod's name, now or later. That requires a pod of a
   * Kubernetes Job, because its replacement gets another name.
   */
  public boolean terminatedForGood() {
    return job().isPresent()
        && Objects.equals(pod.getSpec().getRestartPolicy(), "Never")
        && terminated().isPresent()
        && status.getContainerStatuses().stream()
            .allMatch(it -> it.getState() != null && it.getState().getTerminated() != null);
  }

  /**
   * Returns the name of an ordinary container that still runs, if the worker has failed before this
   * time.
   */
  Optional<String> sidecarAfterFailure(Instant time) {
    boolean failedBefore =
        terminated()
            .map(ContainerStateTerminated::getFinishedAt)
            .filter(end -> !succeeded() && Instant.parse(end).isBefore(time))
            .isPresent();
    return status.getContainerStatuses().stream()
        .filter(it -> failedBefore && !deleted())
        .filter(it -> it.getState() != null && it.getState().getRunning() != null)
        .map(ContainerStatus::getName)
        .findFirst();
  }

  /**
   * Returns true if the kernel has killed the worker for lack of memory. The reason OOMKilled alone
   * does not prove that, because a worker that has outlived a killed command gets it too.
   */
  boolean killedForMemory() {
    return terminated()
        .filter(end -> Objects.equals(end.getReason(), "OOMKilled"))
        .filter(end -> Objects.equals(end.getExitCode(), KILLED))
        .isPresent();
  }

  /**
   * Returns the error for the attempts of a killed worker, or an empty text if it has ended
   * otherwise or was disrupted. Runtimes do not always report OOMKilled, so the error always names
   * the memory limit.
   */
  public String killError() {
    if (disrupted()
        || terminated().filter(end -> Objects.equals(end.getExitCode(), KILLED)).isEmpty()) {
      return "";
    }
    return (killedForMemory()
            ? FailedAttempt.OUT_OF_MEMORY + ", which killed its worker"
            : FailedAttempt.LOST + ", which was killed")
        + memoryLimitNote();
  }

  /** Returns a parenthesis with the worker's memory limit, or an empty text if it has none. */
  String memoryLimitNote() {
    return Optional.ofNullable(worker().getResources())
        .map(resources -> resources.getLimits().get("memory"))
        .map(" (memory limit %s)"::formatted)
        .orElse("");
  }

  /** Returns why the worker's container, or one that runs before it, is waiting to start. */
  public Optional<ContainerStateWaiting> waiting() {
    return stuckInitContainer()
        .map(ContainerStatus::getState)
        .or(this::state)
        .map(ContainerState::getWaiting);
  }

  private Optional<ContainerStatus> stuckInitContainer() {
    return status.getInitContainerStatuses().stream()
        .filter(it -> it.getState() != null && it.getState().getWaiting() != null)
        .filter(it -> !Objects.equals(it.getState().getWaiting().getReason(), INITIALIZING))
        .findFirst();
  }

  /** Returns an init container whose failure has ended the pod before its worker started. */
  Optional<ContainerStatus> failedInitContainer() {
    return status.getInitContainerStatuses().stream()
        .filter(it -> ended() && !deleted() && terminated().isEmpty())
        .filter(it -> it.getState() != null && it.getState().getTerminated() != null)
        .filter(it -> !Objects.equals(it.getState().getTerminated().getExitCode(), 0))
        .findFirst();
  }

  /** Returns how the pod's main container last ended, if it is waiting to be restarted. */
  Optional<ContainerStateTerminated> crash() {
    return status.getContainerStatuses().stream()
        .filter(it -> !running() && it.getLastState() != null)
        .flatMap(it -> Stream.ofNullable(it.getLastState().getTerminated()))
        .findFirst();
  }

  /** Returns true if the node accepted the pod before this time, and is still setting it up. */
  boolean isCreatingSince(Instant time) {
    return status.getStartTime() != null
        && Instant.parse(status.getStartTime()).isBefore(time)
        && waiting()
            .map(ContainerStateWaiting::getReason)
            .filter(Set.of("ContainerCreating", INITIALIZING)::contains)
            .isPresent();
  }

  /** Returns the scheduler's message if it cannot find a node for the pod. */
  public Optional<String> unschedulable() {
    return status.getConditions().stream()
        .filter(c -> c.getType().equals("PodScheduled"))
        .filter(c -> Objects.equals(c.getReason(), "Unschedulable"))
        .map(c -> String.valueOf(c.getMessage()))
        .findFirst();
  }

  /** Returns the reason and message if the node has ended the pod, such as {@code Evicted}. */
  Optional<String> endedByNode() {
    return Optional.ofNullable(status.getReason())
        .filter(reason -> ended())
        .map(reason -> reason + (status.getMessage() == null ? "" : ": " + status.getMessage()));
  }

  /** Returns the word that kubectl's STATUS column shows for the pod. */
  public String word() {
    if (deleted()) {
      return "Terminating";
    }
    return terminated()
        .map(ContainerStateTerminated::getReason)
        .filter(reason -> !reason.isEmpty())
        .or(() -> terminated().map(end -> "ExitCode:" + end.getExitCode()))
        .or(() -> waiting().map(ContainerStateWaiting::getReason))
        .or(() -> Optional.ofNullable(status.getReason()))
        .orElseGet(() -> String.valueOf(status.getPhase()));
  }

  /**
   * Returns the state of the worker's container, ignoring any sidecars that the cluster has added.
   */
  private Optional<ContainerState> state() {
    return status.getContainerStatuses().stream()
        .filter(container -> container.getName().equals(worker().getName()))
        .findFirst()
        .map(ContainerStatus::getState);
  }

  private Container worker() {
    String name = pod.getMetadata().getAnnotations().get(Labels.DEFAULT_CONTAINER);
    List<Container> all = pod.getSpec().getContainers();
    return all.stream()
        .filter(container -> container.getName().equals(name))
        .findFirst()
        .orElse(all.get(0));
  }
}
