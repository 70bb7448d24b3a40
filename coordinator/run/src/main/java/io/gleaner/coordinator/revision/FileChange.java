package io.gleaner.coordinator.revision;

import io.gleaner.coordinator.plan.Decision;

/**
 * A difference between an item's files and those of its result.
 *
 * @param clause says what differs, as in "its file a.txt has changed"
 * @param version identifies what is there now
 */
record FileChange(Decision.State state, String clause, long version) {}
