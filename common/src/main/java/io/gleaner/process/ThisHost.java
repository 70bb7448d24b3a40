package io.gleaner.process;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;

/** The machine that this process runs on. */
public final class ThisHost {
  /** Its name, fit for a file's or a key; on Linux without asking a name server, which may hang. */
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
