package io.gleaner.faults.fault;

import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/** A kind of fault. */
public interface Fault {
  String name();

  Span span();

  /**
   * Injects the fault.
   *
   * @param random chooses the target
   * @return empty if there is no possible target at the moment
   */
  Optional<Injection> inject(FaultSite site, RandomGenerator random);

  /** Returns true if no other fault may be active at the same time. */
  default boolean exclusive() {
    return false;
  }

  /** Returns true if the fault deletes messages, whose items only the audit brings back. */
  default boolean takesMessages() {
    return false;
  }

  /** Returns a random candidate, or empty if there is none. */
  static <T> Optional<T> choose(List<T> candidates, RandomGenerator random) {
    return candidates.isEmpty()
        ? Optional.empty()
        : Optional.of(candidates.get(random.nextInt(candidates.size())));
  }
}
