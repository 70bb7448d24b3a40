package io.gleaner.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;

/** Recognizes the files that hold a user's code. */
public final class Scripts {
  private static final Pattern NAME =
      Pattern.compile(
          "(?i).*\\.(sh|bash|zsh|py|r|pl|rb|js|mjs|ts|jl|lua|tcl|php|awk|sed|jq|sql|m|jar|java|ipynb)");

  private Scripts() {}

  /** Returns whether a path is a regular file that has a script's name or first line. */
  public static boolean isScript(Path file) {
    return Files.isRegularFile(file)
        && (NAME.matcher(file.toString()).matches() || hasInterpreterLine(file));
  }

  /** Returns whether a name has the extension of a script. */
  public static boolean hasScriptName(String name) {
    return NAME.matcher(name).matches();
  }

  /** Returns whether a file can be read and begins with {@code #!}. */
  public static boolean hasInterpreterLine(Path file) {
    try (InputStream in = Files.newInputStream(file)) {
      return in.read() == '#' && in.read() == '!';
    } catch (IOException e) {
      return false;
    }
  }
}
