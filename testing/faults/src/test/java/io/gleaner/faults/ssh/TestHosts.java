package io.gleaner.faults.ssh;

import io.gleaner.faults.proxy.TcpProxy;
import io.gleaner.faults.servers.Rigs;
import io.gleaner.servers.Promised;
import java.io.IOException;
import java.net.InetAddress;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * SSH hosts on this machine, each with its own network, processes, files and sshd. They are named
 * host1, host2 and so on, and only those with even numbers have Java.
 *
 * <p>The script {@code testing/rigs/hosts} creates them.
 */
final class TestHosts implements AutoCloseable {
  final Workspace here;
  private final List<TcpProxy> proxies = new ArrayList<>();

  private TestHosts(Workspace here) {
    this.here = here;
  }

  /** Starts new hosts, or skips the test unless the build asks for the backend ssh. */
  static TestHosts start(int count, Path folder) {
    Promised.orSkip("ssh");
    TestHosts hosts = new TestHosts(new Workspace(folder, folder.resolve("bin")));
    hosts.control("down");
    hosts.control("up " + count);
    hosts.here.sh(
        "mkdir bin; (eval \"$(%s env)\"; cp \"$(command -v ssh)\" bin)".formatted(Rigs.HOSTS));
    return hosts;
  }

  /** Calls the script, as in {@code cut host1}, {@code crash host1} or {@code heal host1}. */
  void control(String arguments) {
    here.sh(Rigs.HOSTS + " " + arguments);
  }

  /** Runs a line as root on a host, and returns what it prints. */
  String asRoot(String host, String line) {
    return here.sh("%s root %s sh -c '%s'".formatted(Rigs.HOSTS, host, line.replace("'", "'\\''")));
  }

  /**
   * Returns the path on this machine of a host's file, whose name is relative to the host's root.
   */
  Path file(String host, String name) {
    return Path.of("/var/tmp/gleaner-hosts/hosts", host, "root", name);
  }

  /** Lets the hosts reach a server on this machine, and writes its URI for them to a file. */
  void expose(String uri, String file) throws IOException {
    String thisMachine = here.sh("ssh host2 'echo ${SSH_CLIENT%% *}'");
    TcpProxy proxy = TcpProxy.to(URI.create(uri).getPort(), InetAddress.getByName(thisMachine));
    proxies.add(proxy);
    here.write(file, uri.replaceFirst("@[^/?]*", "@" + thisMachine + ":" + proxy.port()));
  }

  /** Adds a line to the configuration of a host's sshd. */
  void configureSshd(String host, String line) {
    asRoot(
        host,
        "echo '%s' >>/etc/ssh/sshd_config.d/test.conf; kill -HUP $(cat /run/sshd.pid)"
            .formatted(line));
    here.sh(
        "until %s root %s ss -Hltn | grep -q :22; do sleep 0.1; done".formatted(Rigs.HOSTS, host));
  }

  /** Lists the user's processes on a host. It leaves out sshd, which may outlive its connection. */
  List<String> processes(String host) {
    return asRoot(host, "ps -u tester -o args= || true")
        .lines()
        .filter(it -> !it.startsWith("sshd:"))
        .toList();
  }

  /** Lists the session folders that remain on a host. */
  List<String> sessionFolders(String host) {
    return asRoot(host, "find /home /var/tmp /tmp -maxdepth 4 -name 'session-*'").lines().toList();
  }

  @Override
  public void close() {
    here.close();
    proxies.forEach(TcpProxy::close);
    control("down");
  }
}
