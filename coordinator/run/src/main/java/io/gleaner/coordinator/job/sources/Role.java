package io.gleaner.coordinator.job.sources;

/** What a {@link Source} is to the work. */
public enum Role {
  /** A script or program of the user's, which the command names. */
  PROGRAM(true),
  /** A function that bash has exported, and that the command calls. */
  FUNCTION(true),
  CLASS_PATH(true),
  IMAGE(true),
  SOFTWARE(true),
  SENT_FILE(true),
  /** A variable that {@code --env} names. */
  VARIABLE(true),
  /** A variable that the command or one of its scripts only mentions. */
  MENTIONED_VARIABLE(false),
  /** A source file that a script names, and may load. */
  SOURCE_FILE(false),
  /** A file that the command or a script names for all items, and that is not code. */
  DATA_FILE(false),
  /** An option that sets up or configures the handler's surroundings. */
  OPTION(false),
  SYSTEM_PROGRAM(false),
  /** An entry of a Java program's class path that does not hold its handler. */
  LIBRARY(false),
  /** The fact that code was edited while items ran. */
  EDIT(false),

  /** A variable that is named like a secret. It is never recorded. */
  SECRET(false);

  private final boolean isCode;

  Role(boolean isCode) {
    this.isCode = isCode;
  }

  /** Returns whether it is certain that the commands run or get this source. */
  public boolean isCode() {
    return isCode;
  }

  /**
   * Returns whether a change stops a run until the user has chosen what becomes of the finished
   * items. Installed programs and libraries are upgraded all the time, and only get a notice.
   */
  public boolean needsChoice() {
    return this != SYSTEM_PROGRAM && this != LIBRARY && this != SECRET;
  }
}
