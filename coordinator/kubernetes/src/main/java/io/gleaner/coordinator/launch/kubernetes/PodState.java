package io.gleaner.coordinator.launch.kubernetes;

import io.fabric8.kubernetes.api.model.Container;
import io.fabric8.kubernetes.api.model.ContainerState;
import io.fabric8.kubernetes.api.model.ContainerStateTerminated;
import io.fabric8.kubernetes.api.model.ContainerStateWaiting;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatus;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/** Reads the state of a worker from its pod's status. */
record PodState(Pod pod, PodStatus status) {
  PodState(Pod pod) {
    this(pod, Objects.requireNonNullElseGet(pod.getStatus(), PodStatus::new));
  }

  String name() {
    return pod.getMetadata().getName();
  }

  String image() {
    return worker().getImage();
  }

  boolean running() {
    return state().map(ContainerState::getRunning).isPresent();
  }

  /** Returns true if the worker's container has terminated or the pod is in a final phase. */
  boolean ended() {
    return terminated().isPresent()
        || Objects.equals(status.getPhase(), "Succeeded")
        || Objects.equals(status.getPhase(), "Failed");
  }

  boolean deleted() {
    return pod.getMetadata().getDeletionTimestamp() != null;
  }

  /**
   * Returns how the worker's container terminated, if it has. All its processes are gone by then.
   */
  Optional<ContainerStateTerminated> terminated() {
    return state().map(ContainerState::getTerminated);
  }

  /** Returns why the worker's container is waiting to start, if it is. */
  Optional<ContainerStateWaiting> waiting() {
    return state().map(ContainerState::getWaiting);
  }

  /** Returns the scheduler's message if it cannot find a node for the pod. */
  Optional<String> unschedulable() {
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
  String word() {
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
