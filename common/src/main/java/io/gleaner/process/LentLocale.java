package io.gleaner.process;

import java.util.Map;

/**
 * The locale that bin/gleaner lends to Java where the user's has only ASCII, as under cron: else no
 * file with another letter in its path could be opened. Users' programs get their own back, since
 * {@code sort} and {@code grep} go by it.
 */
public final class LentLocale {
  /** The variable that has the lent locale. */
  public static final String LENT = "LC_ALL";

  /** There while one is lent, with what the user had in {@link #LENT}: empty for nothing. */
  public static final String OWN = "GLEANER_LC_ALL";

  private LentLocale() {}

  /** Changes a copy of this process's environment to what the user had. */
  public static void takeBack(Map<String, String> env) {
    String own = env.remove(OWN);
    if (own != null) {
      env.compute(LENT, (name, lent) -> own.isEmpty() ? null : own);
    }
  }

  /** Adds to the variables of a worker that is not started by bin/gleaner what this process got. */
  public static void lendOn(Map<String, String> variables) {
    String own = System.getenv(OWN);
    if (own != null) {
      variables.put(OWN, variables.getOrDefault(LENT, own));
      variables.put(LENT, System.getenv(LENT));
    }
  }
}
