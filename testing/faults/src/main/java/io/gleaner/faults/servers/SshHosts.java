package io.gleaner.faults.servers;

import io.gleaner.faults.process.Command;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * SSH hosts in namespaces of this machine, made by the {@link Rigs}. They share a folder with this
 * machine, which the journal needs.
 */
public final class SshHosts implements AutoCloseable {
  /** The hosts' names, with which the ids of their workers begin. */
  public static final List<String> NAMES = List.of("soak1", "soak2", "soak3");

  /** The last byte of the first host's address. The other rigs leave this range free. */
  private static final int FIRST_ADDRESS = 71;

  private final Path shared =
      Path.of(Command.output(List.of("mktemp", "-d", "/var/tmp/gleaner-soak.XXXXXX")).strip());

  /** Returns why this machine cannot run the hosts, or nothing if it can. */
  public static Optional<String> missing() {
    return Command.quietly(List.of(Rigs.HOSTS, "check"))
        ? Optional.empty()
        : Optional.of("the test hosts need root on Debian, and the right to create namespaces");
  }

  /** Starts the hosts. */
  public void start() {
    Command.output(List.of("chmod", "755", shared.toString()));
    for (String host : NAMES) {
      String address = Integer.toString(FIRST_ADDRESS + NAMES.indexOf(host));
      Command.output(List.of(Rigs.HOSTS, "add", host, address, "java", "", shared + ":" + shared));
    }
  }

  /** Returns a PATH whose ssh logs in to the hosts. */
  public String searchPath() {
    return shell("echo \"$PATH\"");
  }

  /** Returns the folder that has the same path here and on all hosts. */
  public Path sharedFolder() {
    return shared;
  }

  /** Returns this machine's address in the hosts' private network. */
  public InetAddress thisMachine() {
    try {
      return InetAddress.getByName(shell("ssh " + NAMES.get(0) + " 'echo ${SSH_CLIENT%% *}'"));
    } catch (UnknownHostException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Ends all processes of a host without closing a connection. */
  public void crash(String host) {
    control("crash", host);
  }

  /** Drops all packets of a host. */
  public void cut(String host) {
    control("cut", host);
  }

  /** Undoes a crash or a cut. */
  public void heal(String host) {
    control("heal", host);
  }

  /**
   * Lists the user's processes on all hosts. It leaves out sshd, which may survive a cut for a long
   * time.
   */
  public List<String> processes() {
    String list = "ps -u tester -o args= | sed -e /^sshd:/d -e \"s/^/$(hostname): /\"";
    return NAMES.stream()
        .map(host -> Command.output(List.of(Rigs.HOSTS, "root", host, "sh", "-c", list)))
        .flatMap(String::lines)
        .toList();
  }

  @Override
  public void close() {
    NAMES.forEach(host -> control("remove", host));
    Command.output(List.of("rm", "-rf", shared.toString()));
  }

  private static void control(String action, String host) {
    Command.output(List.of(Rigs.HOSTS, action, host));
  }

  private static String shell(String line) {
    String script = "variables=$(\"$0\" env) && eval \"$variables\" && " + line;
    return Command.output(List.of("sh", "-c", script, Rigs.HOSTS)).strip();
  }
}
