package io.gleaner.coordinator.backend.kubernetes.client.pool;

import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.gleaner.coordinator.backend.kubernetes.client.status.ClusterJobSnapshot;
import io.gleaner.coordinator.backend.kubernetes.client.status.PodState;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces the pods that items kill, without waiting for the Job controller's back-off. Such a pod
 * is called excused, because it does not count towards the backoffLimit.
 *
 * <p>The controller doubles a Job's back-off with every failed pod, even one that the failure
 * policy ignores, and nothing resets it. So the replacement runs in a new Job of one pod, while the
 * main Job's parallelism goes down by one and its backoffLimit goes up by one. If a replacement
 * fails for another reason, the main Job gets that unit of parallelism back. Not thread-safe.
 */
final class PodReplacements {
  static final String BACKOFF_LIMIT_EXCEEDED = "BackoffLimitExceeded";

  /** Limits how long creating Jobs keeps the run's loop from its other work. */
  private static final int MAX_STARTS = 20;

  private final Jobs jobs;
  private final String mainJob;
  private final Notices notices;

  /** Maps the name of each ended pod that has been classified to whether its failure is excused. */
  private final Map<String, Boolean> verdicts = new HashMap<>();

  private final Set<String> handled = new HashSet<>();
  private final Set<String> replacements = new HashSet<>();

  /**
   * The excused pods that would not have counted towards the backoffLimit anyway, such as evicted
   * ones.
   */
  private final Set<String> disrupted = new HashSet<>();

  private int parallelism;
  private boolean limitExceeded;
  private boolean ownJobsRefused;

  /** The operations on one run's main Kubernetes Job and its replacement Jobs. */
  interface Jobs {
    /**
     * Sets the main Job's parallelism and adds {@code backoffLimitChange} to its backoffLimit.
     * Returns the updated Job, or empty if it is gone.
     */
    Optional<Job> resize(int parallelism, int backoffLimitChange);

    /** Creates a Job of one pod that belongs to the main Job, and returns its name. */
    String createReplacement(Job main);

    void deleteReplacement(String name);

    /** Returns the names of the replacement Jobs that exist. */
    List<String> listReplacements();

    /** Returns true if Kueue runs the main Job. It stops all pods when the parallelism changes. */
    boolean isQueued();
  }

  PodReplacements(Jobs jobs, String mainJob, int parallelism, Notices notices) {
    this.jobs = jobs;
    this.mainJob = mainJob;
    this.parallelism = parallelism;
    this.notices = notices;
  }

  /** Takes over the replacement Jobs left by an earlier Gleaner process that was killed. */
  void adopt() {
    replacements.addAll(jobs.listReplacements());
    // Correct the parallelism, because that process may have died between two related requests.
    jobs.resize(mainParallelism(), 0);
  }

  /**
   * Changes the number of pods of the main Job and the replacement Jobs together.
   *
   * @param count at least the number of pods that run
   * @param inOwnJobs whether further pods get Jobs of their own, which have no back-off. One call
   *     creates a limited number of those.
   */
  void scale(int count, List<PodState> pods, boolean inOwnJobs) {
    if (count > parallelism && inOwnJobs && !ownJobsRefused) {
      addReplacements(Math.min(count - parallelism, MAX_STARTS));
    } else if (count != parallelism) {
      dropWaitingReplacements(parallelism - count, pods);
      parallelism = count;
      jobs.resize(mainParallelism(), 0);
    }
  }

  private void addReplacements(int count) {
    Optional<Job> main = jobs.resize(mainParallelism(), 0);
    try {
      for (int i = 0; i < count && main.isPresent(); i++) {
        replacements.add(jobs.createReplacement(main.get()));
        parallelism++;
      }
    } catch (StoppedException e) {
      throw e;
    } catch (GleanerException e) {
      ownJobsRefused = true;
      notices.say("further pods may take some minutes to start: " + e.getMessage());
    }
  }

  /**
   * Otherwise the main Job would lose their share, and its controller would delete running pods.
   */
  private void dropWaitingReplacements(int most, List<PodState> pods) {
    Set<String> running =
        pods.stream().filter(PodState::running).map(this::owner).collect(Collectors.toSet());
    for (String name :
        replacements.stream()
            .filter(it -> !running.contains(it))
            .limit(Math.max(0, most))
            .toList()) {
      jobs.deleteReplacement(name);
      replacements.remove(name);
    }
  }

  /**
   * Records whether an ended pod is excused from the backoffLimit because an item may have killed
   * it. The next call of {@link #reconcile} acts on it.
   */
  void judged(String pod, boolean excused) {
    verdicts.put(pod, excused);
  }

  /**
   * Replaces the excused pods and leaves the other ended pods to the Job controller.
   *
   * @return false if an excused death failed the main Job before its backoffLimit could be raised
   */
  boolean reconcile(List<PodState> pods) {
    for (PodState pod : pods) {
      Boolean excused = verdicts.get(pod.name());
      if (excused == null || pod.terminated().isEmpty() || !handled.add(pod.name())) {
        continue;
      }
      if (!excused) {
        leaveToController(pod);
      } else if (!replace(pod)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Returns true if a pod has ended and {@link #reconcile} has not handled it yet, so it may still
   * be excused.
   */
  boolean isUndecided(List<PodState> pods) {
    return pods.stream()
        .anyMatch(
            pod -> pod.terminated().isPresent() && !pod.deleted() && !handled.contains(pod.name()));
  }

  /** Makes a pod that was excused count towards the main Job's backoffLimit after all. */
  void countExcused(String pod) {
    if (!disrupted.contains(pod)) {
      notices.say(WorkerPool.countedSentence(pod));
      lowerLimit();
    }
  }

  /**
   * Returns true if a failure had to be counted when the main Job's backoffLimit was already 0 and
   * could not be lowered.
   */
  boolean isLimitExceeded() {
    return limitExceeded;
  }

  /**
   * Deletes all replacement Jobs and restores the main Job's parallelism, so that suspending the
   * main Job stops every worker.
   */
  void withdraw() {
    replacements.forEach(jobs::deleteReplacement);
    forget();
  }

  /**
   * Stops tracking the replacements and restores the main Job's parallelism. Without a pod of its
   * own, the main Job would never finish.
   */
  void forget() {
    if (!replacements.isEmpty()) {
      replacements.clear();
      jobs.resize(parallelism, 0);
    }
  }

  private boolean replace(PodState pod) {
    String owner = owner(pod);
    boolean ofMain = owner.equals(mainJob);
    if (replacements.remove(owner)) {
      jobs.deleteReplacement(owner);
    } else if (!ofMain) {
      return true;
    }
    if (pod.disrupted()) {
      disrupted.add(pod.name());
    }
    boolean queued = jobs.isQueued();
    Optional<Job> main =
        jobs.resize(
            Math.max(0, mainParallelism() - (queued ? 0 : 1)), ofMain && !pod.disrupted() ? 1 : 0);
    Optional<String> failure =
        main.flatMap(it -> new ClusterJobSnapshot(it, List.of(), List.of()).failure());
    if (main.isEmpty() || failure.isPresent()) {
      return !ofMain || !failure.equals(Optional.of(BACKOFF_LIMIT_EXCEEDED));
    }
    if (queued) {
      reportWait(pod);
      return true;
    }
    try {
      replacements.add(jobs.createReplacement(main.get()));
    } catch (GleanerException e) {
      notices.say("pod %s cannot be replaced at once: %s".formatted(pod.name(), e.getMessage()));
      jobs.resize(mainParallelism(), 0);
      reportWait(pod);
    }
    return true;
  }

  private void leaveToController(PodState pod) {
    int code = Objects.requireNonNullElse(pod.terminated().orElseThrow().getExitCode(), 0);
    if (code == ExitCode.COMPLETE.code()) {
      return;
    }
    boolean stopped = code == ExitCode.STOPPED.code();
    if (replacements.remove(owner(pod))) {
      jobs.deleteReplacement(owner(pod));
      if (stopped || pod.disrupted()) {
        jobs.resize(mainParallelism(), 0);
      } else {
        lowerLimit();
      }
    }
    if (!stopped && code != ExitCode.USAGE.code() && code != ExitCode.JOB_FAILED.code()) {
      reportWait(pod);
    }
  }

  private void lowerLimit() {
    Optional<Job> main = jobs.resize(mainParallelism(), 0);
    if (main.filter(it -> it.getSpec().getBackoffLimit() == 0).isPresent()) {
      limitExceeded = true;
    } else {
      jobs.resize(mainParallelism(), -1);
    }
  }

  private void reportWait(PodState pod) {
    notices.say(
        "waiting for the cluster to replace pod %s: its back-off starts at 10 s and doubles with each failed pod."
            .formatted(pod.name()));
  }

  private int mainParallelism() {
    return Math.max(0, parallelism - replacements.size());
  }

  private String owner(PodState pod) {
    return pod.job().orElse(mainJob);
  }
}
