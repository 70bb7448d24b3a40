package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostAgent;
import io.gleaner.item.SingleQuotes;

/**
 * Builds the command that ssh gives to the user's shell on a host. It reports the login, runs the
 * user's setup, and becomes a /bin/sh that reads its script. The user's shell may be csh or fish,
 * so the command has only syntax that all shells share.
 */
final class LoginCommand {
  /** The folder of the scripts that Bourne shells read at an interactive login. */
  static final String PROFILE_FOLDER = "/etc/profile.d";

  /** Fails for csh and fish, which read their start-up files for a remote command too. */
  private static final String IS_BOURNE_SHELL =
      "/bin/sh -c 'case $SHELL in *csh | *fish) exit 1;; esac'";

  /**
   * Defines {@code module} where Lmod or Environment Modules do so only at an interactive login, as
   * on Debian. The other profile scripts are left alone, because they would change the environment.
   */
  private static final String DEFINE_MODULE =
      "command -v module >/dev/null || for _script in"
          + " $(/bin/sh -c \"grep -liwE \\\"lmod|modules?|modulepath\\\" %s/*.sh\" 2>/dev/null);"
          + " do . \"$_script\"; done </dev/null >/dev/null 2>&1";

  private LoginCommand() {}

  /** Returns the command for a setup, which may be blank. */
  static String of(String setup, String profileFolder) {
    String report =
        "/bin/sh -c 'echo %s >&2'; echo; echo %s login; "
            .formatted(HostAgent.STEP_MARK, HostAgent.MARK);
    if (setup.isBlank()) {
      return report + "exec /bin/sh";
    }
    // In fish, a setup that only sets variables keeps the status of the command before it.
    return report
        + "%s && eval %s; true; eval %s </dev/null && exec /bin/sh"
            .formatted(
                IS_BOURNE_SHELL,
                SingleQuotes.quote(DEFINE_MODULE.formatted(profileFolder)),
                SingleQuotes.quote(setup));
  }
}
