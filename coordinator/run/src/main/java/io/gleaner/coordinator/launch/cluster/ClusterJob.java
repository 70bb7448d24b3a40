package io.gleaner.coordinator.launch.cluster;

import io.gleaner.config.Endpoints;
import io.gleaner.config.JobName;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Describes the Kubernetes Job that runs the workers of a Gleaner Job.
 *
 * @param uid the Job's uid in the ledger, or empty before the Job is open
 * @param endpoints the servers as seen from inside the cluster; they contain passwords
 * @param backoffLimit how many workers may fail before the Job does
 * @param activeDeadline how long the Job may run before it fails, or null for no limit
 */
public record ClusterJob(
    JobName name,
    String uid,
    Endpoints endpoints,
    int parallelism,
    int backoffLimit,
    @Nullable Duration activeDeadline,
    WorkerPod pod,
    After after) {
  /** Returns a copy with the uid that the Job got when it was opened. */
  public ClusterJob withUid(String opened) {
    return new ClusterJob(
        name, opened, endpoints, parallelism, backoffLimit, activeDeadline, pod, after);
  }

  /**
   * Whether a finished Kubernetes Job is kept in the cluster, and for how long. A null {@code ttl}
   * means no limit.
   */
  public record After(boolean keep, @Nullable Duration ttl) {}

  /**
   * Describes the pod of each worker.
   *
   * @param image a container image whose entry point is Gleaner's worker
   * @param pullSecret the Secret for pulling the image, or null if none is needed
   * @param cpu the CPU request as a Kubernetes quantity, or null for none
   * @param memory the memory request and limit as a Kubernetes quantity, or null for none
   * @param options the options of the worker program; they must contain no secrets
   * @param command the command for each item, or empty for a Java handler
   * @param template a pod template in JSON to which these settings are applied, or null for none
   */
  public record WorkerPod(
      String image,
      String pullPolicy,
      @Nullable String pullSecret,
      @Nullable String cpu,
      @Nullable String memory,
      List<String> options,
      List<String> command,
      Duration grace,
      @Nullable String template) {}
}
