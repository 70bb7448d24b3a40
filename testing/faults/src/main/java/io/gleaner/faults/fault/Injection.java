package io.gleaner.faults.fault;

/**
 * A fault that has been injected.
 *
 * @param target the name of what the fault has hit
 * @param heal ends the fault
 */
public record Injection(String target, Runnable heal) {
  /** Returns an injection that needs no healing. */
  static Injection moment(String target) {
    return new Injection(target, () -> {});
  }
}
