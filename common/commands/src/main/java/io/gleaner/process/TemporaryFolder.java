package io.gleaner.process;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the folder that the user or a cluster has chosen for temporary files. Java ignores it. */
public final class TemporaryFolder {
  /** Finds the characters that the mount options of container engines cannot express. */
  public static final Pattern AWKWARD = Pattern.compile("[,:\"\\\\$`\\p{Cntrl}]|\\s$");

  private static final Optional<Path> CHOSEN = chosenIn(System.getenv());

  private TemporaryFolder() {}

  /** Returns the TMPDIR of this process, if that was usable when it was first asked for. */
  public static Optional<Path> chosen() {
    return CHOSEN;
  }

  /** Returns the real path of TMPDIR, if that is a writable folder which a container can mount. */
  static Optional<Path> chosenIn(Map<String, String> env) {
    try {
      return Optional.of(Path.of(env.getOrDefault("TMPDIR", "")))
          .filter(Path::isAbsolute)
          .filter(it -> Files.isDirectory(it) && Files.isWritable(it) && Files.isExecutable(it))
          .flatMap(TemporaryFolder::realPath)
          .filter(it -> !AWKWARD.matcher(it.toString()).find());
    } catch (InvalidPathException notInThisLocale) {
      return Optional.empty();
    }
  }

  private static Optional<Path> realPath(Path folder) {
    try {
      return Optional.of(folder.toRealPath());
    } catch (IOException removed) {
      return Optional.empty();
    }
  }
}
