package io.gleaner.coordinator.damage;

/** The exit code of a command, and what it wrote to standard output and to standard error. */
record Outcome(int code, String out, String err) {
  /** Returns the exit code and the messages in one line, for a report. */
  String summary() {
    String said = err.strip().replace("\n", " | ").replace("\0", "");
    return "exit " + code + ": " + said.substring(0, Math.min(said.length(), 600));
  }
}
