package io.gleaner.faults.session;

/** The ways in which a command line provides the items. */
public enum Input {
  /** Gleaner opens the file, so it can read it again. */
  FILE("", "-a items ", ""),
  /** The shell opens the file. */
  REDIRECTED("", "", " <items"),
  /** The items come from a pipe whose writer finishes at once. */
  PIPE("cat items | ", "", ""),
  /**
   * The items come from a pipe whose writer is slow, and is killed by the same Ctrl-C as Gleaner.
   */
  SLOW_PRODUCER("./producer 10 items | ", "", "");

  private final String before;
  private final String option;
  private final String after;

  Input(String before, String option, String after) {
    this.before = before;
    this.option = option;
    this.after = after;
  }

  /** Returns the text to put before {@code gleaner}. */
  String before() {
    return before;
  }

  /** Returns the text to put among Gleaner's options. */
  String option() {
    return option;
  }

  /** Returns the text to put after the command. */
  String after() {
    return after;
  }
}
