package io.gleaner.coordinator.backend.ssh;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The user's own OpenSSH settings for a host, as {@code ssh -G} prints them.
 *
 * @param values the settings by their names in lower case; empty if they are unknown
 */
record SshConfiguration(Map<String, String> values) {
  private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);
  private static final Duration KEEP_ALIVE = Duration.ofSeconds(5);

  /** Asks ssh, which does not connect for this. An error in the settings shows at the login. */
  static SshConfiguration of(SshHost host) throws HostFailure {
    Map<String, String> values = new HashMap<>();
    SshProcess ssh = SshProcess.startAtTerminal(host.commandWith(List.of("-G")), line -> {});
    ssh.expectProgressWithin(CONNECT_TIMEOUT);
    for (String line = SshProcess.readLine(ssh.input());
        line != null;
        line = SshProcess.readLine(ssh.input())) {
      String[] words = line.split(" ", 2);
      values.putIfAbsent(words[0], words[words.length - 1]);
    }
    ssh.waitWithoutLimit();
    return new SshConfiguration(values);
  }

  /**
   * Returns the options that Gleaner adds: they undo settings that are meant for interactive
   * sessions or tunnels, and add timeouts where the user has set none. Nothing that concerns host
   * keys or authentication is among them.
   */
  List<String> options(Duration maxSilence) {
    List<String> options = new ArrayList<>(List.of("-T"));
    if (value("remotecommand").isPresent()) {
      options.add("-oRemoteCommand=none");
    }
    // Older versions of ssh neither print these settings nor accept them.
    if (!values.getOrDefault("sessiontype", "default").equals("default")) {
      options.add("-oSessionType=default");
    }
    if (value("stdinnull").isPresent()) {
      options.add("-oStdinNull=no");
    }
    if (value("forkafterauthentication").isPresent()) {
      options.add("-oForkAfterAuthentication=no");
    }
    // A remote forwarding stays, because commands or workers may reach a server through it. Local
    // ones would only take ports away from the user's own sessions.
    options.add(
        value("remoteforward").isPresent()
            ? "-oExitOnForwardFailure=no"
            : "-oClearAllForwardings=yes");
    if (value("controlmaster").isPresent() && value("controlpersist").isEmpty()) {
      // An existing master is still used. As the master, this ssh would take the user's other
      // sessions with it when it ends.
      options.add("-oControlMaster=no");
    }
    if (value("connecttimeout").isEmpty()) {
      options.add("-oConnectTimeout=" + CONNECT_TIMEOUT.toSeconds());
    }
    if (value("serveraliveinterval").isEmpty()) {
      options.add("-oServerAliveInterval=" + KEEP_ALIVE.toSeconds());
      options.add("-oServerAliveCountMax=" + (maxSilence.dividedBy(KEEP_ALIVE) + 1));
    }
    return options;
  }

  /** Returns the jump host or proxy command through which the host is reached. */
  Optional<String> proxy() {
    return value("proxyjump").or(() -> value("proxycommand"));
  }

  /** Returns whether the user has told ssh never to ask questions. */
  boolean forbidsPrompts() {
    return value("batchmode").isPresent();
  }

  private Optional<String> value(String name) {
    return Optional.ofNullable(values.get(name))
        .filter(it -> !List.of("none", "no", "false", "0").contains(it));
  }
}
