package io.gleaner.faults.servers;

import java.math.BigInteger;
import java.security.SecureRandom;

/** Generates random passwords and unique names. */
final class Secret {
  private Secret() {}

  static String random() {
    return "s" + new BigInteger(64, new SecureRandom()).toString(36);
  }
}
