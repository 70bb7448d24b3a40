package io.gleaner.coordinator.backend.ssh;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.agent.HostCapacity;
import io.gleaner.platform.ThisHost;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.OptionalInt;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * One entry of a list of hosts, such as {@code lab1}, {@code 8/me@lab2:2222}, {@code ssh -J gate
 * lab3}, or {@code :} for this machine.
 *
 * @param name what messages call the host
 * @param slots how many items it runs at once, if the entry says so
 * @param command the program that logs in, with its arguments, of which the destination is the
 *     last; empty for this machine
 */
public record SshHost(String name, OptionalInt slots, List<String> command) {
  private static final Pattern SLOTS = Pattern.compile("([0-9]+)/(.*)");
  private static final Pattern PORT = Pattern.compile("(.*@)?(?:\\[(.+)]|([^:]+)):([0-9]{1,5})");
  private static final Pattern DESTINATION =
      Pattern.compile("(ssh://)?(\\w[\\w.@\\\\+-]*@)?[\\w\\[:][\\w.:%+\\[\\]-]*");

  /**
   * Parses lists whose entries are separated by commas or newlines. A {@code #} begins a comment.
   * Throws a configuration error if an entry is invalid or repeated, or if there is none.
   */
  public static List<SshHost> parseAll(List<String> lists) {
    List<SshHost> hosts =
        lists.stream()
            .flatMap(String::lines)
            .flatMap(line -> Arrays.stream(line.replaceFirst("#.*", "").split(",", -1)))
            .map(String::strip)
            .filter(entry -> !entry.isEmpty())
            .map(SshHost::parse)
            .toList();
    refuseIf(hosts.isEmpty(), "The list of SSH hosts is empty.");
    Set<List<String>> seen = new HashSet<>();
    for (SshHost host : hosts) {
      refuseIf(
          !seen.add(host.command()),
          "The list of SSH hosts names %s twice. To run N items at once there, write N/%s."
              .formatted(host.name(), host.isThisMachine() ? ":" : host.name()));
    }
    return hosts;
  }

  private static SshHost parse(String entry) {
    Matcher counted = SLOTS.matcher(entry);
    OptionalInt slots = counted.matches() ? slots(entry, counted.group(1)) : OptionalInt.empty();
    String login = slots.isPresent() ? counted.group(2).strip() : entry;
    if (login.equals(":")) {
      return new SshHost("this machine", slots, List.of());
    }
    List<String> words = new ArrayList<>(List.of(login.split("\\s+", -1)));
    String destination = words.remove(words.size() - 1);
    refuseIf(
        !DESTINATION.matcher(destination).matches(),
        "'%s' is not an SSH host. Write [N/][USER@]HOST[:PORT], as in lab1 or 8/me@lab2, or : for this machine."
            .formatted(entry));
    if (words.isEmpty()) {
      words.add("ssh");
    }
    Matcher port = PORT.matcher(destination);
    if (isSsh(words.get(0)) && !destination.startsWith("ssh://") && port.matches()) {
      String user = port.group(1) == null ? "" : port.group(1);
      words.addAll(List.of("-p", port.group(4), user + port.group(port.group(2) == null ? 3 : 2)));
    } else {
      words.add(destination);
    }
    return new SshHost(destination, slots, List.copyOf(words));
  }

  private static OptionalInt slots(String entry, String digits) {
    int count = digits.length() > 9 ? Integer.MAX_VALUE : Integer.parseInt(digits);
    refuseIf(
        count < 1 || count > HostCapacity.MAX_SLOTS,
        "In '%s', the number of items at once must be between 1 and %s."
            .formatted(entry, HostCapacity.MAX_SLOTS));
    return OptionalInt.of(count);
  }

  boolean isThisMachine() {
    return command.isEmpty();
  }

  /** Returns whether the program that logs in takes OpenSSH's options. */
  boolean usesOpenSsh() {
    return !isThisMachine() && isSsh(command.get(0));
  }

  /** Returns the login command with further options. The entry's own options take precedence. */
  List<String> commandWith(List<String> options) {
    List<String> words = new ArrayList<>(command);
    words.addAll(words.size() - 1, options);
    return words;
  }

  /** Returns the name under which this host's workers register. */
  String workerHost() {
    return isThisMachine() ? ThisHost.name() : name;
  }

  /** Returns the start of the ids of this host's workers. */
  String label() {
    return name.replaceFirst(".*[@/]", "").replaceAll("(?<=[0-9])\\.(?=[0-9])", "_");
  }

  private static boolean isSsh(String program) {
    return program.equals("ssh") || program.endsWith("/ssh");
  }
}
