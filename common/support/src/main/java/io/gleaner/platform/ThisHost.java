package io.gleaner.platform;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The machine that this process runs on. */
public final class ThisHost {
  /**
   * Returns the host name, with characters that are unsafe in a file name or Redis key replaced by
   * underscores.
   */
  public static String name() {
    return Name.VALUE;
  }

  /** Is read once, and only if it is needed. */
  private static final class Name {
    static final String VALUE =
        OperatingSystem.CURRENT.hostName().orElse("localhost").replaceAll("[^A-Za-z0-9._-]", "_");
  }

  /** Identifies the installed system across reboots. It is empty if the system does not tell. */
  public static String installation() {
    return firstLine("/etc/machine-id");
  }

  /** Identifies the running kernel. It is empty if the system does not tell. */
  public static String boot() {
    return firstLine("/proc/sys/kernel/random/boot_id");
  }

  /** Identifies the processes that see each other. It is empty if the system does not tell. */
  public static String pidNamespace() {
    try {
      return Files.readSymbolicLink(Path.of("/proc/self/ns/pid")).toString();
    } catch (IOException e) {
      return "";
    }
  }

  private static String firstLine(String file) {
    try {
      List<String> lines = Files.readAllLines(Path.of(file));
      return lines.isEmpty() ? "" : lines.get(0);
    } catch (IOException e) {
      return "";
    }
  }
}
