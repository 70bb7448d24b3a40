package io.gleaner.process;

import io.gleaner.shell.ShellCall;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Chooses the shell that runs a command. */
public final class UserShell {
  private static final String FUNCTION = "BASH_FUNC_";

  /** Matches bash syntax that a plain sh rejects or silently interprets differently. */
  private static final Pattern BASH_SYNTAX =
      Pattern.compile(
          "[<>]\\(|&>|\\|&|<<<|\\[\\[ |\\w=\\(|(^|\\s)\\$'|\\{\\w+\\.\\.|\\{[\\w.]*,[\\w.,]*}"
              + "|\\$\\{\\w+(/|\\^|,|\\[|:[0-9])|\\$\\{?(RANDOM|PIPESTATUS)"
              + "|\\b(pipefail|shopt)\\b|(^|[;&|]\\s*)source ");

  private UserShell() {}

  /**
   * Returns the name or path of the shell that should run a script. The default is the user's shell
   * (PARALLEL_SHELL or SHELL) if it has POSIX syntax, and otherwise /bin/sh. Bash is used instead
   * if the environment has exported functions, or if the default is sh and the script uses bash
   * syntax.
   */
  public static String choose(String script, Map<String, String> env) {
    String own =
        Stream.of("PARALLEL_SHELL", "SHELL")
            .map(name -> env.getOrDefault(name, ""))
            .filter(shell -> ShellCall.isShell(shell) && Executables.exists(shell, env))
            .findFirst()
            .orElse("/bin/sh");
    boolean needsBash =
        env.keySet().stream().anyMatch(name -> name.startsWith(FUNCTION))
            || (hasName(own, "sh") && BASH_SYNTAX.matcher(script).find());
    return needsBash && !hasName(own, "bash") ? bash(env).orElse(own) : own;
  }

  /** Returns whether bash's {@code export -f} has put a function into the environment. */
  public static boolean isExportedFunction(String name, Map<String, String> env) {
    // Older Red Hat versions of bash use the suffix "()" instead of "%%".
    return env.containsKey(FUNCTION + name + "%%") || env.containsKey(FUNCTION + name + "()");
  }

  /** Returns the path of bash, if it is installed. */
  public static Optional<String> bash(Map<String, String> env) {
    return Executables.onPath("bash", env)
        .map(Path::toString)
        .or(() -> Optional.of("/bin/bash").filter(file -> Executables.exists(file, env)));
  }

  private static boolean hasName(String shell, String name) {
    return shell.equals(name) || shell.endsWith("/" + name);
  }
}
