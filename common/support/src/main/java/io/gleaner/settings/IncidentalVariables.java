package io.gleaner.settings;

import java.util.regex.Pattern;

/**
 * The table of the variables that are no parameters of the work. The Python package has a copy,
 * which a test keeps equal.
 */
public final class IncidentalVariables {
  /** These say where, when, for whom and how fast a command runs, and differ between equal runs. */
  static final Pattern OF_RUN =
      Pattern.compile(
          "TMPDIR|(OLD)?PWD|PATH|SHLVL|SHELL|_|HOSTNAME|TERM|COLUMNS|LINES|DISPLAY|JOB_ID|NSLOTS"
              + "|HOME|USER|USERNAME|LOGNAME|E?UID|IFS|PS[1-4]|(?i:.*_proxy)"
              + "|(SLURMD?|PBS|LSB|SGE|GLEANER|PARALLEL|SSH|XDG|KUBERNETES|BASH)_.*"
              + "|.*_(NUM_THREADS|VISIBLE_DEVICES)");

  /** These describe a machine. A change here may matter, but another one rightly has its own. */
  static final Pattern OF_MACHINE =
      Pattern.compile("LANG|TZ|.*PATH|VIRTUAL_ENV|(LC|CONDA)_.*|.*_HOME");

  /**
   * These let a command in, and are renewed without changing its results. Names that are just as
   * often a parameter, such as {@code SORT_KEY} and {@code MAX_TOKENS}, are left out.
   */
  static final Pattern OF_SECRET =
      Pattern.compile(
          "(?i)(.*_)?(TOKEN|SECRETS?|CREDENTIALS?|(API|ACCESS|SECRET|PRIVATE|AUTH)_?KEY(_ID)?"
              + "|(DB|MYSQL|SMTP)_(PASS|PWD))|.*PASS(WORD|WD|PHRASE)");

  private IncidentalVariables() {}

  /** Returns whether a variable is named like a secret. */
  public static boolean isSecret(String name) {
    return OF_SECRET.matcher(name).matches();
  }

  /** Returns whether a variable may differ between two runs that do the same work. */
  public static boolean differsBetweenRuns(String name) {
    return OF_RUN.matcher(name).matches();
  }

  /** Returns whether a variable may differ between two machines that do the same work. */
  public static boolean differsBetweenMachines(String name) {
    return differsBetweenRuns(name) || OF_MACHINE.matcher(name).matches();
  }
}
