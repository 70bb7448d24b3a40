package io.gleaner.ledger;

import io.gleaner.item.KubernetesWord;

/** Where a Job stands. */
public enum Phase implements KubernetesWord {
  /** Items may be filled, claimed and committed. */
  ACTIVE,
  /** Every item is terminal within the failure allowance (Kubernetes' condition Complete). */
  COMPLETE,
  /** Ended otherwise (condition Failed); the reason says why. */
  FAILED;

  /** Whether the Job has ended. */
  public boolean terminal() {
    return this != ACTIVE;
  }
}
