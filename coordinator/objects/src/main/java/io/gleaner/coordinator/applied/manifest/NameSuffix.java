package io.gleaner.coordinator.applied.manifest;

import java.util.Random;

/** Makes the random endings of generated names, as in {@code pi-x7k2p}. */
public final class NameSuffix {
  /** The alphabet that Kubernetes uses. It has no vowels, so that a suffix never spells a word. */
  private static final String LETTERS = "bcdfghjklmnpqrstvwxz2456789";

  private NameSuffix() {}

  /** Returns five random characters. */
  public static String random() {
    StringBuilder suffix = new StringBuilder();
    new Random().ints(5, 0, LETTERS.length()).forEach(i -> suffix.append(LETTERS.charAt(i)));
    return suffix.toString();
  }
}
