package io.gleaner.command;

import java.nio.file.Path;
import java.util.regex.Pattern;

/** The table of the folders that belong to a system, and not to its users. */
public enum SystemFolder {
  /** Software that an administrator has added to the system. */
  LOCAL("/usr/local"),
  /** The system's programs and libraries. */
  PROGRAMS("/(usr|s?bin|lib(32|64|x32|exec)?)"),
  /** Programs that only some systems have, and that no image brings along. */
  PACKAGES("/(snap|nix/store|System)"),
  /** Whatever else was installed, which may be a user's project too. */
  OPTIONAL("/opt"),
  /** Settings, and the state of services. */
  STATE("/(etc|run(?!/media)|var/(lib|run))"),
  TEMPORARY("/(tmp|var/tmp|dev/shm)"),
  /** Files that the kernel makes up. */
  KERNEL("/(dev|proc|sys)"),
  /** Any other place. */
  NONE("");

  /** Mounting one of these, as opposed to a path below it, would replace an image's system. */
  private static final Pattern TOP =
      Pattern.compile(
          "/(etc|opt|run|var|home|usr|usr/local|(usr/(local/)?)?(s?bin|lib(32|64)?|share))?");

  private final Pattern pattern;

  SystemFolder(String folder) {
    this.pattern = Pattern.compile("(?s)" + folder + "(/.*)?");
  }

  /** Returns the first row that has a path. A relative path is in none. */
  public static SystemFolder of(Path path) {
    String name = path.toString();
    for (SystemFolder folder : values()) {
      if (folder.pattern.matcher(name).matches()) {
        return folder;
      }
    }
    return NONE;
  }

  /** Returns whether a container must keep its own version of exactly this path. */
  public static boolean isNeverMounted(Path path) {
    return TOP.matcher(path.toString()).matches() || of(path) == KERNEL;
  }

  /** Returns whether other hosts have their own version of a path. */
  public static boolean isOnEveryHost(Path path) {
    return switch (of(path)) {
      case LOCAL, PROGRAMS, STATE, KERNEL -> true;
      case TEMPORARY -> of(path.resolveSibling("")) != TEMPORARY;
      case PACKAGES, OPTIONAL, NONE -> false;
    };
  }

  /** Returns whether a path in a container means the image's file, even if the host has one too. */
  public boolean belongsToImage() {
    return this == LOCAL || this == PROGRAMS || this == OPTIONAL || this == STATE;
  }

  /** Returns whether every program here is the system's, even a script. */
  public boolean hasSystemPrograms() {
    return this == PROGRAMS || this == PACKAGES;
  }
}
