package io.gleaner.process;

import io.gleaner.platform.OperatingSystem;

/** The machine that this process runs on. */
public final class ThisHost {
  /**
   * Returns the host name, with characters that are unsafe in a file name or Redis key replaced by
   * underscores.
   */
  public static String name() {
    return OperatingSystem.CURRENT
        .hostName()
        .orElse("localhost")
        .replaceAll("[^A-Za-z0-9._-]", "_");
  }
}
