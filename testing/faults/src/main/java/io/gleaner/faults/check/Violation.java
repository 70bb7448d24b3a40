package io.gleaner.faults.check;

import java.util.ArrayList;
import java.util.List;

/**
 * One violation of an invariant.
 *
 * @param invariant the invariant's name
 * @param sentence what was observed
 */
public record Violation(String invariant, String sentence) {
  /**
   * Limits the violations reported for one invariant, since one defect can show in hundreds of
   * journal lines.
   */
  private static final int MOST_OF_ONE = 5;

  /** Returns violations for the first few sentences, and one more that counts the rest. */
  public static List<Violation> of(String invariant, List<String> sentences) {
    List<Violation> some = new ArrayList<>();
    sentences.stream().limit(MOST_OF_ONE).forEach(s -> some.add(new Violation(invariant, s)));
    if (sentences.size() > MOST_OF_ONE) {
      int more = sentences.size() - MOST_OF_ONE;
      some.add(new Violation(invariant, "and " + more + " more of the kind"));
    }
    return some;
  }
}
