package io.gleaner.coordinator.backend.ssh;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.gleaner.agent.HostAgent;
import io.gleaner.item.SingleQuotes;
import io.gleaner.jvm.PackagedFile;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The /bin/sh in which a login ends. It runs one script after another, beginning with greeting.sh.
 */
record HostShell(SshProcess ssh, HostIdentity identity) {
  private static final String GREETING = PackagedFile.text(HostShell.class, "greeting.sh");

  /**
   * Waits for the shell, and asks which machine it is on.
   *
   * @param hasSetup whether a command of the user's runs first, which may take any time
   */
  static HostShell open(SshProcess ssh, boolean hasSetup) throws HostFailure {
    send(
        ssh, GREETING, Map.of("_mark", HostAgent.MARK, "_step_mark", HostAgent.STEP_MARK), "greet");
    if (!hasSetup) {
      ssh.expectProgressWithin(HostAgent.MAX_SILENCE);
    }
    String machine =
        ssh.nextMessage()
            .orElseThrow(() -> ssh.failure(hasSetup ? "the --setup command" : "/bin/sh"));
    ssh.expectProgressWithin(HostAgent.MAX_SILENCE);
    String boot = ssh.nextMessage().orElseThrow(() -> ssh.failure("/bin/sh"));
    return new HostShell(ssh, new HostIdentity(machine, boot));
  }

  /** Sets the variables, reads a script, and calls one of its functions without waiting for it. */
  void call(String script, Map<String, String> variables, String function, List<String> arguments) {
    send(
        ssh,
        script,
        variables,
        function
            + arguments.stream()
                .map(it -> " " + SingleQuotes.quote(it))
                .collect(Collectors.joining()));
  }

  /** Returns the next line that a script or the agent says. */
  String next(Duration timeout) throws HostFailure {
    ssh.expectProgressWithin(timeout);
    String message = ssh.nextMessage().orElseThrow(() -> ssh.failure("Gleaner's script"));
    ssh.waitWithoutLimit();
    return message;
  }

  private static void send(
      SshProcess ssh, String script, Map<String, String> variables, String call) {
    // Within braces, the shell reads the whole script before it runs any of it.
    StringBuilder text = new StringBuilder("{\n");
    variables.forEach((name, value) -> text.append(name + "=" + SingleQuotes.quote(value) + "\n"));
    ssh.send((text + script + call + "\n}\n").getBytes(UTF_8));
  }
}
