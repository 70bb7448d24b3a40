package io.gleaner.retry;

import io.gleaner.item.KubernetesWord;
import java.util.Arrays;
import java.util.Optional;

/** What a failed attempt means for its item, in the words of a Job's podFailurePolicy. */
public enum FailureAction implements KubernetesWord {
  /** The attempt counts, and another is made if any is left. */
  COUNT,
  /** The item fails at once, whatever attempts are left. */
  FAIL_INDEX,
  /** The attempt does not count, and another is made. */
  IGNORE,
  /** The same, and nothing of the Job starts for a while: "too many requests". */
  WAIT,
  /** The item fails, and the Job with it. */
  FAIL_JOB;

  /** The word for it, in any case. */
  public static Optional<FailureAction> of(String word) {
    return Arrays.stream(values())
        .filter(action -> action.text().equalsIgnoreCase(word))
        .findFirst();
  }
}
