package io.gleaner.process;

import java.io.File;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Finds executable programs on this machine. */
public final class Executables {
  /** The environment variable that names Gleaner's installation folder. bin/gleaner sets it. */
  public static final String HOME_VARIABLE = "GLEANER_HOME";

  private Executables() {}

  /**
   * Returns whether the program exists and is executable. A name without a slash is looked up on
   * the PATH of {@code env}.
   */
  public static boolean exists(String program, Map<String, String> env) {
    try {
      return program.contains("/")
          ? Files.isRegularFile(Path.of(program)) && Files.isExecutable(Path.of(program))
          : onPath(program, env).isPresent();
    } catch (InvalidPathException e) {
      return false;
    }
  }

  /**
   * Returns the first executable file of this name on the PATH of {@code env}. Relative PATH
   * entries are ignored.
   */
  public static Optional<Path> onPath(String name, Map<String, String> env) {
    return Stream.of(env.getOrDefault("PATH", "").split(Pattern.quote(File.pathSeparator)))
        .filter(folder -> folder.startsWith("/"))
        .map(folder -> Path.of(folder, name))
        .filter(file -> Files.isRegularFile(file) && Files.isExecutable(file))
        .findFirst();
  }
}
