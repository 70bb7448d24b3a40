package io.gleaner.coordinator.damage;

/** What a user does with a damaged Job. Each step starts from a fresh copy of the damage. */
enum Step {
  RESULTS,
  REPEAT,
  /** A refresh with a longer list and an edited input. */
  REFRESH,
  REFRESH_WITH_EDITED_SCRIPT,
  DELETE
}
