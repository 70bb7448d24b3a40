package io.gleaner.coordinator.control;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.Notices;
import io.gleaner.platform.ThisHost;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The program on whose behalf a Job is opened: the command line, or a user's Java program. */
public interface Caller extends Notices {
  /** Returns the environment variables, which locate the state folder and the Redis program. */
  Map<String, String> env();

  @Override
  default void remark(String sentence) {
    say(sentence);
  }

  /** Shows a sentence about files that were thrown away. */
  default void sayLoss(String sentence) {
    say(sentence);
  }

  /** Returns how this program connects to a Job's servers. */
  default ServerConnector connector() {
    return ServerConnector.NETWORK;
  }

  /** Returns a new, unique name for this process, such as {@code pid 4711 on myhost (1f2e3d4c)}. */
  default String holder() {
    return JobSession.newHolder();
  }

  /**
   * Returns whether a name from {@link #holder} is that of a process of this machine that has
   * exited.
   */
  static boolean hasExited(String holder) {
    Matcher name = Pattern.compile("pid ([0-9]{1,18}) on (.*) \\(.*\\)").matcher(holder);
    return name.matches()
        && name.group(2).equals(ThisHost.name())
        && ProcessHandle.of(Long.parseLong(name.group(1))).isEmpty();
  }
}
