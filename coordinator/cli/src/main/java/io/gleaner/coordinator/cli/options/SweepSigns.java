package io.gleaner.coordinator.cli.options;

import java.util.List;
import java.util.Set;

/**
 * The words that start a {@link Sweep}. A separate class, so that most runs never load that one.
 */
public final class SweepSigns {
  private static final Set<String> SIGNS = Set.of(":::", ":::+", "::::", "::::+");

  private SweepSigns() {}

  /** Returns the index of the first sign among the words, or their number if there is none. */
  public static int indexIn(List<String> words) {
    return (int) words.stream().takeWhile(word -> !SIGNS.contains(word)).count();
  }
}
