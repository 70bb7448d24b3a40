package io.gleaner.coordinator.submitted;

import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/**
 * One case of the model. Every process may freeze or die at any step.
 *
 * @param submitters how many submitters compete; with 0, the Job is already sealed
 * @param caretakers how many workers do the chores and call onEnd
 */
record Scenario(int submitters, int caretakers, Set<Feature> features) {
  /** What may happen besides. Each happens at most once. */
  enum Feature {
    /** The list is small, and is stored with its Job in one step. */
    SMALL_LIST,
    /** The list is small, and is stored after its submitter has taken the name. */
    SMALL_QUERY,
    /** The submitter and the first caretaker have an onEnd, and a further caretaker has none. */
    CALLBACK,
    /** A user retries the Job. */
    RETRY,
    /** A user cancels the Job. */
    CANCEL,
    /** A user deletes the Job. */
    DELETE,
    /** The Job is kept for no time after its end. */
    EXPIRY,
    /** The Redis of the Job crashes, and loses any of the writes since its last barrier. */
    CRASH,
    /** The Redis of the index does so. In a cluster, that is another one. */
    INDEX_CRASH
  }

  static Scenario of(int submitters, int caretakers, Feature... features) {
    Set<Feature> all = EnumSet.noneOf(Feature.class);
    all.addAll(List.of(features));
    return new Scenario(submitters, caretakers, all);
  }

  boolean isSmall() {
    return has(Feature.SMALL_LIST) || has(Feature.SMALL_QUERY);
  }

  boolean has(Feature feature) {
    return features.contains(feature);
  }
}
