package io.gleaner.failure;

/**
 * A problem found in the setup of a server or machine, with its fix.
 *
 * @param what the problem and its consequence, as a sentence without the final period
 * @param remedy how to fix the problem, usually a command
 */
public record Finding(String what, String remedy) {
  /** Returns the problem followed by its fix, for display to the user. */
  @Override
  public String toString() {
    return what + ". To fix it: " + remedy;
  }
}
