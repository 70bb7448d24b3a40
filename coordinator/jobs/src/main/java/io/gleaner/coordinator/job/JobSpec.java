package io.gleaner.coordinator.job;

import io.gleaner.item.KubernetesWord;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * What is wanted of a Job's workers: what the controller needs of Kubernetes' JobSpec, with its
 * names and units, after defaulting and validation; null is a field that is not set.
 *
 * @param parallelism how many workers run at once; 0 pauses the Job
 * @param completions how many successes are wanted; null: a work queue, complete when a worker has
 *     succeeded and all have ended
 * @param backoffLimit how many failed workers are borne; one more fails the Job
 * @param backoffLimitPerIndex how many failed workers each index bears; one more fails the index
 * @param maxFailedIndexes how many failed indexes are borne until the others have ended
 * @param activeDeadlineSeconds how long the Job may be active, from its start time
 * @param ttlSecondsAfterFinished how long it is kept after its end; null: for ever
 * @param managedBy the controller that looks after the Job; null: this one
 */
public record JobSpec(
    int parallelism,
    @Nullable Integer completions,
    CompletionMode completionMode,
    int backoffLimit,
    @Nullable Integer backoffLimitPerIndex,
    @Nullable Integer maxFailedIndexes,
    @Nullable PodFailurePolicy podFailurePolicy,
    @Nullable SuccessPolicy successPolicy,
    PodReplacementPolicy podReplacementPolicy,
    RestartPolicy restartPolicy,
    @Nullable Long activeDeadlineSeconds,
    @Nullable Integer ttlSecondsAfterFinished,
    boolean suspend,
    @Nullable String managedBy) {
  /** Kubernetes' default backoffLimit. */
  public static final int DEFAULT_BACKOFF_LIMIT = 6;

  /** The managedBy of a Job that this controller looks after, as one that has none. */
  public static final String OWN_CONTROLLER = "kubernetes.io/job-controller";

  /** A hundred years: as good as none, and short enough to be added to a time. */
  private static final long LONGEST_DEADLINE_SECONDS = 100L * 365 * 86_400;

  /** How completions are told apart. Kubernetes: {@code spec.completionMode}. */
  public enum CompletionMode implements KubernetesWord {
    /** They are all alike: so many of them are wanted. */
    NON_INDEXED,
    /** Each has an index, 0 to completions - 1, and every index must succeed. */
    INDEXED
  }

  /** When a worker that goes is replaced. Kubernetes: {@code spec.podReplacementPolicy}. */
  public enum PodReplacementPolicy implements KubernetesWord {
    /** Only when it has ended: never are two at work in one place. */
    FAILED,
    /** As soon as it is asked to stop, or has failed. */
    TERMINATING_OR_FAILED
  }

  /** What happens to a worker whose program fails. Kubernetes: a pod's restartPolicy. */
  public enum RestartPolicy implements KubernetesWord {
    /** The worker has failed; the Job may start another one. */
    NEVER,
    /** The program is started again within the same worker, whose restarts are counted. */
    ON_FAILURE
  }

  /** When an Indexed Job is complete before all of its indexes are: once one rule is met. */
  public record SuccessPolicy(List<Rule> rules) {
    /** One way to be complete: so many of these indexes have succeeded; null is all of them. */
    public record Rule(@Nullable IndexRanges succeededIndexes, @Nullable Integer succeededCount) {
      boolean isMet(IndexRanges succeeded, int completions) {
        if (succeededIndexes == null) {
          return succeededCount != null && succeeded.total() >= succeededCount;
        }
        IndexRanges required = succeededIndexes.below(completions);
        if (required.total() == 0) {
          return false;
        }
        int there = succeeded.overlap(required);
        return there == required.total() || (succeededCount != null && there >= succeededCount);
      }
    }

    /** The place of the first rule that is met; before the first success, none is. */
    Optional<Integer> firstMet(IndexRanges succeeded, int completions) {
      return rules.stream()
          .filter(rule -> succeeded.total() > 0 && rule.isMet(succeeded, completions))
          .findFirst()
          .map(rules::indexOf);
    }
  }

  /** Refuses what can mean nothing. What a person writes is checked before, with more words. */
  public JobSpec {
    if (parallelism < 0 || backoffLimit < 0) {
      throw new IllegalArgumentException("parallelism and backoffLimit must not be negative");
    }
    if (completionMode == CompletionMode.INDEXED && completions == null) {
      throw new IllegalArgumentException("an Indexed Job needs completions");
    }
    if (activeDeadlineSeconds != null) {
      activeDeadlineSeconds = Math.min(activeDeadlineSeconds, LONGEST_DEADLINE_SECONDS);
    }
  }

  /** A work queue of Gleaner's own workers, with Kubernetes' defaults for everything else. */
  public static JobSpec workQueue(int parallelism) {
    return new JobSpec(
        parallelism,
        null,
        CompletionMode.NON_INDEXED,
        DEFAULT_BACKOFF_LIMIT,
        null,
        null,
        PodFailurePolicy.OF_WORKERS,
        null,
        PodReplacementPolicy.FAILED,
        RestartPolicy.NEVER,
        null,
        null,
        false,
        null);
  }

  private JobSpec with(
      int workers,
      int limit,
      boolean suspended,
      @Nullable PodFailurePolicy policy,
      @Nullable Long deadline) {
    return new JobSpec(
        workers,
        completions,
        completionMode,
        limit,
        backoffLimitPerIndex,
        maxFailedIndexes,
        policy,
        successPolicy,
        podReplacementPolicy,
        restartPolicy,
        deadline,
        ttlSecondsAfterFinished,
        suspended,
        managedBy);
  }

  /** The same with another parallelism. */
  public JobSpec withParallelism(int wanted) {
    return with(wanted, backoffLimit, suspend, podFailurePolicy, activeDeadlineSeconds);
  }

  /** The same with another backoffLimit. */
  public JobSpec withBackoffLimit(int limit) {
    return with(parallelism, limit, suspend, podFailurePolicy, activeDeadlineSeconds);
  }

  /** The same, suspended or resumed. */
  public JobSpec withSuspend(boolean suspended) {
    return with(parallelism, backoffLimit, suspended, podFailurePolicy, activeDeadlineSeconds);
  }

  /** The same without anything that could fail the Job. */
  public JobSpec withoutLimits() {
    return with(parallelism, Integer.MAX_VALUE, suspend, null, null);
  }

  /** Whether every completion has an index. */
  public boolean isIndexed() {
    return completionMode == CompletionMode.INDEXED;
  }

  /** Whether this controller looks after the Job. */
  public boolean isManagedHere() {
    return managedBy == null || managedBy.equals(OWN_CONTROLLER);
  }

  /** What the podFailurePolicy says of a worker's end. */
  Optional<PodFailurePolicy.Match> match(ObservedWorker worker) {
    return Optional.ofNullable(podFailurePolicy).flatMap(policy -> policy.match(worker));
  }

  boolean matches(ObservedWorker worker, PodFailurePolicy.Action action) {
    return match(worker).filter(match -> match.action() == action).isPresent();
  }

  /** Whether a worker keeps its place until it has ended: a podFailurePolicy demands it. */
  boolean replacesOnlyEnded() {
    return podReplacementPolicy == PodReplacementPolicy.FAILED || podFailurePolicy != null;
  }

  /** The completions of an Indexed Job; whatever there is of another. */
  int indexes() {
    return completions == null ? Integer.MAX_VALUE : completions;
  }
}
