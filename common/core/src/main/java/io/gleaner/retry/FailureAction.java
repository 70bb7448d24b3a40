package io.gleaner.retry;

import io.gleaner.notation.KubernetesWord;
import java.util.Arrays;
import java.util.Optional;

/**
 * What happens to an item after a failed attempt. The names follow the podFailurePolicy of a
 * Kubernetes Job.
 */
public enum FailureAction implements KubernetesWord {
  /** The attempt counts towards the limit, and the item is retried if it has attempts left. */
  COUNT,
  /** The item fails at once, even if it has attempts left. */
  FAIL_INDEX,
  /** The attempt does not count towards the limit, and the item is retried. */
  IGNORE,
  /**
   * The item is retried without counting the attempt, and no item of the Job starts for a given
   * time. This suits errors such as "too many requests".
   */
  WAIT,
  /** The item fails at once, and so does the whole Job. */
  FAIL_JOB,
  /**
   * The attempt counts as a success if its command has exited by itself. Any other failure is
   * counted.
   */
  SUCCEED;

  /** Returns true if no other item of the Job should start after this action. */
  public boolean stopsOtherItems() {
    return this == WAIT || this == FAIL_JOB;
  }

  /** Returns the action with this name, ignoring case, or empty if there is none. */
  public static Optional<FailureAction> of(String word) {
    return Arrays.stream(values())
        .filter(action -> action.text().equalsIgnoreCase(word))
        .findFirst();
  }
}
