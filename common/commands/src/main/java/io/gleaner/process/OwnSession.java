package io.gleaner.process;

import java.util.List;
import java.util.Map;

/** Starts programs out of the reach of the terminal's signals. */
public final class OwnSession {
  private static final String PERL =
      "use POSIX (); POSIX::setsid(); exec { $ARGV[0] } @ARGV or exit 127";

  /**
   * The fallback without setsid or perl. It creates no session, but makes the program and its
   * children ignore the terminal's signals.
   */
  private static final String SHELL = "trap '' INT QUIT; exec \"$@\"";

  private OwnSession() {}

  /**
   * Returns a command prefix that runs a program in its own session, so that Ctrl-C in the terminal
   * reaches only the coordinator. It uses setsid, or else perl, or else a shell that ignores
   * Ctrl-C. Each of them execs the program, so the pid and the exit code are the program's own.
   */
  public static List<String> prefix(Map<String, String> env) {
    // A child of the JVM is not a process group leader, so setsid does not fork.
    return Executables.onPath("setsid", env)
        .map(setsid -> List.of(setsid.toString()))
        .or(() ->
            Executables.onPath("perl", env).map(perl -> List.of(perl.toString(), "-e", PERL, "--")))
        .orElse(List.of("/bin/sh", "-c", SHELL, "gleaner-worker"));
  }
}
