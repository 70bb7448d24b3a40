package io.gleaner.coordinator.job.sources;

/** A source that differs from the one with which some of a Job's results were made. */
public record SourceChange(Role role, String name) {
  /** Returns the name as a sentence uses it. */
  String label() {
    if (role == Role.MENTIONED_VARIABLE && name.startsWith(Source.VARIABLE)) {
      return Source.MENTIONED + name.substring(Source.VARIABLE.length());
    }
    return role == Role.SYSTEM_PROGRAM ? "the program " + name : name;
  }
}
