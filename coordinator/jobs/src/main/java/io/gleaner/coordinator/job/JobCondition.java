package io.gleaner.coordinator.job;

import io.gleaner.item.KubernetesWord;
import java.time.Instant;

/**
 * One thing that is true of a Job, or was: only Suspended ever becomes false again. The reason is
 * one word, by Kubernetes' names.
 */
public record JobCondition(
    ConditionType type, boolean status, String reason, String message, Instant since) {
  /** As many have succeeded as are wanted, and all have ended. */
  public static final String COMPLETIONS_REACHED = "CompletionsReached";

  /** What may be true of a Job, by Kubernetes' names; what says most comes first. */
  public enum ConditionType implements KubernetesWord {
    COMPLETE,
    FAILED,
    /** Its workers are stopped until it is resumed. */
    SUSPENDED,
    /** It is going to fail, as soon as its last worker has ended. */
    FAILURE_TARGET,
    /** It is going to be complete, as soon as its last worker has ended. */
    SUCCESS_CRITERIA_MET
  }
}
