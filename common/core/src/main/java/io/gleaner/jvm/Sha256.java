package io.gleaner.jvm;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;

/** Provides the JDK's SHA-256 without its checked exception. */
public final class Sha256 {
  private Sha256() {}

  /** Returns a new digest, which is not thread-safe. */
  public static MessageDigest newDigest() {
    try {
      return MessageDigest.getInstance("SHA-256");
    } catch (NoSuchAlgorithmException e) {
      throw new IllegalStateException("Every Java platform has SHA-256.", e);
    }
  }
}
