package io.gleaner.coordinator.backend.kubernetes;

/**
 * A pod whose node has reported the end of its worker's container. That proves that the worker and
 * its commands are dead, which a pod's disappearance does not.
 *
 * @param name the name of the pod, which is also its worker's id or host name
 * @param deleted whether the pod was deleted, for which its items are not to blame
 * @param killError the error for the attempts of a worker that SIGKILL has ended, or an empty text
 *     if the pod has ended otherwise or was disrupted
 */
public record TerminatedPod(String name, boolean deleted, String killError) {
  /** The error that is recorded for the attempts of a deleted pod. */
  public static final String DELETED = "its pod was deleted";

  public TerminatedPod(String name, boolean deleted) {
    this(name, deleted, "");
  }
}
