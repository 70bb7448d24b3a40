package io.gleaner.faults.session;

/** The ways in which a command line receives the results. */
public enum Output {
  /** The results go to the screen. */
  TERMINAL("", ""),
  /** The results go to a file that the shell truncates for each command. */
  OVERWRITTEN("", " >out"),
  /** The results are appended to a file. */
  APPENDED("", " >>out"),
  /** The results go to a pipe whose reader survives Ctrl-C. */
  READER("", " | tee -i out"),
  /** The results go to a pipe whose reader is killed by the same Ctrl-C as Gleaner. */
  FRAIL_READER("", " | cat >out"),
  /** The results go to a JSON Lines file, with {@code --results}. */
  RESULTS("--results out ", "");

  private final String option;
  private final String after;

  Output(String option, String after) {
    this.option = option;
    this.after = after;
  }

  /** Returns the text to put among Gleaner's options. */
  String option() {
    return option;
  }

  /** Returns the text to put after the command. */
  public String after() {
    return after;
  }
}
