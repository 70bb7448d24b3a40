package io.gleaner.worker.handler.container;

import io.gleaner.prepare.Preparation;
import java.nio.file.Path;
import java.util.List;

/** The user as whom a worker runs, and as whom its containers must run. */
record HostUser(String uid, String gid, List<String> groups, String umask) {
  static HostUser ask(Preparation preparation) {
    List<String> lines =
        preparation
            .ask(
                "looking up the user",
                new ProcessBuilder("/bin/sh", "-ec", "id -u; id -g; id -G; umask"))
            .lines()
            .toList();
    return new HostUser(
        lines.get(0), lines.get(1), List.of(lines.get(2).split(" ", -1)), lines.get(3));
  }

  boolean isRoot() {
    return uid.equals("0");
  }

  String name() {
    return System.getProperty("user.name");
  }

  /** Returns an /etc/passwd that has this user. Many programs fail for a user without a name. */
  String passwd(Path home) {
    return "%s:x:%s:%s::%s:/bin/sh\nroot:x:0:0::/root:/bin/sh\n".formatted(name(), uid, gid, home);
  }
}
