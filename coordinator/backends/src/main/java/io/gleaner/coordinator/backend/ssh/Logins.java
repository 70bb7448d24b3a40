package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostAgent;
import io.gleaner.coordinator.backend.ssh.HostFailure.Kind;
import io.gleaner.coordinator.terminal.TerminalPrompt;
import io.gleaner.failure.Notices;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * Logs in to the hosts of a run, a few at a time. Each host is first tried without asking the user
 * anything. Those that need a password, a second factor or a decision about their key then take
 * turns at the terminal.
 */
final class Logins {
  /** By default, sshd begins to drop connections when ten are logging in, as on a jump host. */
  private static final int AT_ONCE = 8;

  private static final Duration LOGIN_TIMEOUT = Duration.ofMinutes(1);
  private static final Duration HURRIED_LOGIN_TIMEOUT = Duration.ofSeconds(10);
  private static final String HURRIED_CONNECT = "-oConnectTimeout=3";

  /** A login that takes less than this has not waited for anybody to type. */
  private static final Duration TOO_QUICK_FOR_A_PROMPT = Duration.ofMillis(1_500);

  private static final Pattern DENIED =
      Pattern.compile(
          "Permission denied \\(|Host key verification failed|Too many authentication failures");
  private static final Pattern MISCONFIGURED =
      Pattern.compile(
          "Could not resolve hostname (?!.*Temporary failure)|[Bb]ad (configuration|owner|port)|Unable to negotiate|user config file");

  private final Semaphore slots = new Semaphore(AT_ONCE, /* fair= */ true);

  /** The proxies that are known to ask no questions. BatchMode does not reach a jump host's ssh. */
  private final Set<String> quietProxies = ConcurrentHashMap.newKeySet();

  private final String remoteCommand;
  private final boolean hurried;
  private final Map<String, String> env;
  private final Notices notices;

  /**
   * Creates the logins of one run, each of which ends in a /bin/sh that reads its script.
   *
   * @param hurried whether a host that does not answer is given up within seconds
   */
  Logins(String setup, boolean hurried, Map<String, String> env, Notices notices) {
    this.remoteCommand = LoginCommand.of(setup, LoginCommand.PROFILE_FOLDER);
    this.hurried = hurried;
    this.env = env;
    this.notices = notices;
  }

  /**
   * Logs in to a host, and returns the connection.
   *
   * @param started receives each ssh process as soon as it exists, so that it can be killed
   */
  SshProcess login(SshHost host, Consumer<SshProcess> started)
      throws HostFailure, InterruptedException {
    if (!host.usesOpenSsh()) {
      // Another program cannot be told to ask no questions, so it keeps the terminal.
      return quietly(() -> SshProcess.startAtTerminal(remote(host.command()), line -> {}), started);
    }
    SshConfiguration configuration = configuration(host);
    List<String> options = new ArrayList<>(configuration.options(HostAgent.MAX_SILENCE));
    if (hurried) {
      // Of two values, ssh takes the first.
      options.add(0, HURRIED_CONNECT);
    }
    List<String> asking = host.commandWith(options);
    boolean mayAsk = !configuration.forbidsPrompts() && canAsk();
    String proxy = configuration.proxy().orElse("");
    if (mayAsk && !proxy.isEmpty() && !quietProxies.contains(proxy)) {
      try (TerminalPrompt turn = TerminalPrompt.open()) {
        if (!quietProxies.contains(proxy)) {
          long began = System.nanoTime();
          SshProcess ssh = withPrompts(host, asking, started);
          if (System.nanoTime() - began < TOO_QUICK_FOR_A_PROMPT.toNanos()) {
            quietProxies.add(proxy);
          }
          return ssh;
        }
      }
    }
    options.add("-oBatchMode=yes");
    try {
      return quietly(() -> SshProcess.startDetached(remote(host.commandWith(options))), started);
    } catch (HostFailure failure) {
      if (failure.kind != Kind.NEEDS_USER || !mayAsk) {
        throw failure;
      }
    }
    try (TerminalPrompt turn = TerminalPrompt.open()) {
      return withPrompts(host, asking, started);
    }
  }

  private SshConfiguration configuration(SshHost host) throws HostFailure, InterruptedException {
    slots.acquire();
    try {
      return SshConfiguration.of(host);
    } finally {
      slots.release();
    }
  }

  private boolean canAsk() {
    String askpass = env.getOrDefault("SSH_ASKPASS_REQUIRE", "");
    return TerminalPrompt.isPossible()
        || askpass.equals("force")
        || (env.containsKey("SSH_ASKPASS")
            && env.containsKey("DISPLAY")
            && !askpass.equals("never"));
  }

  @FunctionalInterface
  private interface Start {
    SshProcess run() throws HostFailure;
  }

  private SshProcess quietly(Start start, Consumer<SshProcess> started)
      throws HostFailure, InterruptedException {
    slots.acquire();
    try {
      SshProcess ssh = start.run();
      started.accept(ssh);
      ssh.expectProgressWithin(hurried ? HURRIED_LOGIN_TIMEOUT : LOGIN_TIMEOUT);
      return awaitLogin(ssh, Kind.NEEDS_USER);
    } finally {
      slots.release();
    }
  }

  private SshProcess withPrompts(SshHost host, List<String> command, Consumer<SshProcess> started)
      throws HostFailure {
    notices.say("logging in to %s.".formatted(host.name()));
    // The instructions for a second factor, and the answer to a wrong password, are on standard
    // error.
    SshProcess ssh = SshProcess.startAtTerminal(remote(command), notices::say);
    started.accept(ssh);
    return awaitLogin(ssh, Kind.REFUSED);
  }

  private List<String> remote(List<String> login) {
    List<String> words = new ArrayList<>(login);
    words.add(remoteCommand);
    return words;
  }

  private static SshProcess awaitLogin(SshProcess ssh, Kind ifDenied) throws HostFailure {
    if (ssh.nextMessage().isPresent()) {
      ssh.waitWithoutLimit();
      return ssh;
    }
    SshProcess.End end = ssh.end();
    if (!end.isConnectionError()) {
      throw new HostFailure(Kind.UNFIT, end.reason("the login"));
    } else if (DENIED.matcher(end.lastWords()).find()) {
      throw new HostFailure(ifDenied, end.reason());
    }
    boolean unfit =
        MISCONFIGURED.matcher(end.lastWords()).find()
            || SshProcess.ACCOUNT_REFUSED.matcher(end.lastWords()).find();
    throw new HostFailure(unfit ? Kind.UNFIT : Kind.UNREACHABLE, end.reason());
  }
}
