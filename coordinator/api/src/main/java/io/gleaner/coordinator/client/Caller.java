package io.gleaner.coordinator.client;

import io.gleaner.process.ThisHost;
import java.util.HexFormat;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;

/** The program on whose behalf a Job is opened: the command line, or a user's Java program. */
public interface Caller {
  /** Returns the environment variables, which locate the state folder and the Redis program. */
  Map<String, String> env();

  /** Shows a sentence to the user. May be called from several threads. */
  void say(String sentence);

  /** Returns a new, unique name for this process, such as {@code pid 4711 on myhost (1f2e3d4c)}. */
  default String holder() {
    String unique = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
    return "pid %s on %s (%s)".formatted(ProcessHandle.current().pid(), ThisHost.name(), unique);
  }
}
