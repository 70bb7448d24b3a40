package io.gleaner.coordinator.doctor;

import io.gleaner.failure.Finding;
import io.gleaner.process.Executables;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Checks that this machine has the limits, disk space and class archive that Gleaner needs. */
public final class MachineChecks {
  private static final long FEW = 1_024;
  private static final long LITTLE_ROOM_BYTES = 1L << 30;

  private MachineChecks() {}

  /**
   * Reports low limits on open files and processes. Reports nothing if the system does not show its
   * limits.
   */
  public static List<Finding> limits() {
    try {
      return limits(Files.readString(Path.of("/proc/self/limits")));
    } catch (IOException e) {
      return List.of();
    }
  }

  static List<Finding> limits(String limits) {
    return Stream.concat(few(limits, "open files", "n"), few(limits, "processes", "u")).toList();
  }

  private static Stream<Finding> few(String limits, String what, String option) {
    return Pattern.compile("Max " + what + " +(\\d{1,18}) ")
        .matcher(limits)
        .results()
        .map(found -> found.group(1))
        .filter(limit -> Long.parseLong(limit) < FEW)
        .map(limit ->
            new Finding(
                "at most %s %s are allowed, and each item that runs takes some"
                    .formatted(limit, what),
                "ulimit -%s 4096, or more in /etc/security/limits.conf".formatted(option)));
  }

  /** Reports if an existing folder has little free space. */
  public static List<Finding> room(Path folder) {
    try {
      return room(folder, Files.getFileStore(folder).getUsableSpace());
    } catch (IOException e) {
      return List.of(new Finding("%s cannot be looked into".formatted(folder), "ls -ld " + folder));
    }
  }

  static List<Finding> room(Path folder, long freeBytes) {
    return freeBytes >= LITTLE_ROOM_BYTES
        ? List.of()
        : List.of(
            new Finding(
                "only %s MiB are free in %s, and Jobs pause when the disk is full"
                    .formatted(freeBytes >> 20, folder),
                "make room, or set XDG_STATE_HOME to another disk"));
  }

  /** Reports if this JVM starts without a class data sharing archive. */
  public static List<Finding> java(Map<String, String> env) {
    Path home = Path.of(env.getOrDefault(Executables.HOME_VARIABLE, ""));
    boolean made =
        home.toString().isEmpty()
            || Files.exists(home.resolve("lib/coordinator.jsa"))
            || Files.exists(home.resolve("classes.jsa"));
    return made && System.getProperty("java.vm.info", "").contains("sharing")
        ? List.of()
        : List.of(
            new Finding(
                "there is no class archive for this Java, so each start takes twice as long",
                "gleaner archive-classes"));
  }
}
