package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import io.gleaner.options.HiddenAssignments;
import io.gleaner.platform.ExpectedVariables;
import io.gleaner.process.CallerEnvironment;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Setting.Applier;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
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

  /** Returns a copy with another number of pods. */
  public ClusterJob withParallelism(int count) {
    return new ClusterJob(name, uid, endpoints, count, backoffLimit, activeDeadline, pod, after);
  }

  /** Returns a copy with other pods. */
  public ClusterJob withPod(WorkerPod other) {
    return new ClusterJob(
        name, uid, endpoints, parallelism, backoffLimit, activeDeadline, other, after);
  }

  /**
   * Whether a finished Kubernetes Job is kept in the cluster, and for how long. A null {@code ttl}
   * means no limit.
   */
  public record After(boolean keep, @Nullable Duration ttl) {}

  /**
   * Describes the pod of each worker.
   *
   * @param image the container image, or an empty string for that of a run's pod template
   * @param pullSecret the Secret for pulling the image, or null if none is needed
   * @param cpu the CPU request as a Kubernetes quantity, or null for none
   * @param memory the memory request and limit as a Kubernetes quantity, or null for none
   * @param options the options of the worker program; they must contain no secrets
   * @param command the command for each item, or empty for a Java handler
   * @param template a pod template in JSON to which these settings are applied, or null for none
   * @param applied whether the template and the command come from a manifest
   * @param entryPoint the program that starts the worker, or empty for the image's entry point
   * @param variables the environment variables to pass on from this machine; they may be secret
   * @param maxLease the limit up to which leases grow, or null if they do not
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
      @Nullable String template,
      boolean applied,
      List<String> entryPoint,
      Map<String, String> variables,
      @Nullable Duration maxLease) {

    /** Extra time for a stopping pod to return its items after the drain period has ended. */
    private static final Duration RELEASE_TIME = Duration.ofSeconds(45);

    /**
     * Describes pods that start the worker by their image's entry point.
     *
     * @param manifest the pod template of an applied Job in JSON, or null for a run
     * @param env the environment from which the handler's exported variables are taken
     */
    public static WorkerPod of(
        ContainerSettings container,
        HandlerSettings handler,
        List<String> command,
        @Nullable String manifest,
        Map<String, String> env) {
      Map<String, String> exported = new HashMap<>(env);
      CallerEnvironment.restore(exported);
      exported.keySet().retainAll(handler.setup().exported());
      // Pods share no folder with this process, so they send their output files back.
      List<String> options =
          handler
              .sendingOutput()
              .keepingCheckpointsIn("/tmp")
              .workerOptions(WorkerPod::isPassedAsOption);
      if (manifest == null) { // The values in a manifest are no secrets.
        HiddenAssignments hidden = HiddenAssignments.of(options);
        options = hidden.options();
        exported.putAll(hidden.variables());
      }
      return new WorkerPod(
          container.image(),
          container.pullPolicy(),
          container.pullSecret(),
          container.cpu(),
          container.memory(),
          options,
          command,
          handler.drain().plus(RELEASE_TIME),
          manifest,
          /* applied= */ manifest != null,
          /* entryPoint= */ List.of(),
          Map.copyOf(exported),
          handler.values().getOrNull(JobSettings.MAX_LEASE));
    }

    /** Returns a copy with the parts that depend on what is found in the cluster. */
    public WorkerPod with(
        String image, String template, List<String> entryPoint, List<String> options) {
      return new WorkerPod(
          image,
          pullPolicy,
          pullSecret,
          cpu,
          memory,
          options,
          command,
          grace,
          template,
          applied,
          entryPoint,
          variables,
          maxLease);
    }

    /** Returns a copy whose workers refuse to start without these variables. */
    public WorkerPod expecting(List<String> names) {
      if (names.isEmpty()) {
        return this;
      }
      Map<String, String> all = new HashMap<>(variables);
      all.put(ExpectedVariables.NAMES, String.join(" ", names));
      return new WorkerPod(
          image,
          pullPolicy,
          pullSecret,
          cpu,
          memory,
          options,
          command,
          grace,
          template,
          applied,
          entryPoint,
          Map.copyOf(all),
          maxLease);
    }

    private static boolean isPassedAsOption(Setting<?> setting) {
      return setting.applier() == Applier.WORKERS && !setting.equals(JobSettings.MAX_LEASE);
    }
  }

  /** What the user says about the workers' container. See {@link WorkerPod} for the meanings. */
  public record ContainerSettings(
      String image,
      String pullPolicy,
      @Nullable String pullSecret,
      @Nullable String cpu,
      @Nullable String memory) {}
}
