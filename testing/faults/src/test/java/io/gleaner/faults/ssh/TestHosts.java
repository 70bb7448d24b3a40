package io.gleaner.faults.ssh;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.file.Path;
import java.util.List;

/**
 * SSH hosts on this machine, each with its own network, processes, files and sshd. They are named
 * host1, host2 and so on, and only those with even numbers have Java.
 *
 * <p>The script {@code hosts} in the folder {@code $GLEANER_TEST_HOST_SCRIPTS} makes them.
 */
final class TestHosts implements AutoCloseable {
  final Workspace here;
  private final String script;

  private TestHosts(Workspace here, String script) {
    this.here = here;
    this.script = script;
  }

  /** Starts new hosts, or skips the test if there is no script for that. */
  static TestHosts start(int count, Path folder) {
    String scripts = System.getenv().getOrDefault("GLEANER_TEST_HOST_SCRIPTS", "");
    assumeTrue(!scripts.isEmpty(), "GLEANER_TEST_HOST_SCRIPTS is not set");
    TestHosts hosts =
        new TestHosts(new Workspace(folder, folder.resolve("bin")), scripts + "/hosts");
    hosts.control("down");
    hosts.control("up " + count);
    hosts.here.sh(
        "mkdir bin; (eval \"$(%s env)\"; cp \"$(command -v ssh)\" bin)".formatted(hosts.script));
    return hosts;
  }

  /** Calls the script, as in {@code cut host1}, {@code crash host1} or {@code heal host1}. */
  void control(String arguments) {
    here.sh(script + " " + arguments);
  }

  /** Runs a line as root on a host, and returns what it prints. */
  String asRoot(String host, String line) {
    return here.sh("%s root %s sh -c '%s'".formatted(script, host, line.replace("'", "'\\''")));
  }

  /** Adds a line to the configuration of a host's sshd. */
  void configureSshd(String host, String line) {
    asRoot(
        host,
        "echo '%s' >>/etc/ssh/sshd_config.d/test.conf; kill -HUP $(cat /run/sshd.pid)"
            .formatted(line));
    here.sh("until %s root %s ss -Hltn | grep -q :22; do sleep 0.1; done".formatted(script, host));
  }

  /** Lists the user's processes on a host, apart from sshd, which ends when it sees fit. */
  List<String> processes(String host) {
    return asRoot(host, "ps -u tester -o args= || true")
        .lines()
        .filter(it -> !it.startsWith("sshd:"))
        .toList();
  }

  /** Lists the folders of connections that a host still has. */
  List<String> sessionFolders(String host) {
    return asRoot(host, "find /home /var/tmp /tmp -maxdepth 4 -name 'session-*'").lines().toList();
  }

  @Override
  public void close() {
    here.close();
    control("down");
  }
}
