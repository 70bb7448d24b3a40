package io.gleaner.process;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** The machine that this process runs on. */
public final class ThisHost {
  /**
   * Returns the host name, with characters that are unsafe in a file name or Redis key replaced by
   * underscores. On Linux this avoids a DNS lookup, which could hang.
   */
  public static String name() {
    Path known = Path.of("/proc/sys/kernel/hostname");
    try {
      String name =
          Files.exists(known) ? Files.readString(known) : InetAddress.getLocalHost().getHostName();
      return name.strip().replaceAll("[^A-Za-z0-9._-]", "_");
    } catch (IOException e) {
      return "localhost";
    }
  }
}
