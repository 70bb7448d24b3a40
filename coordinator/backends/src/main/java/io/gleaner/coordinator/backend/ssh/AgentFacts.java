package io.gleaner.coordinator.backend.ssh;

import io.gleaner.agent.HostCapacity;
import java.util.Map;

/**
 * What is known about an agent once it is ready. Most facts are lines that the host has said, by
 * their first word. They are stored in an {@link AgentNote}, which later versions must read.
 */
record AgentFacts(Map<String, String> values) {
  /** Returns the agent's unique name. */
  String session() {
    return get("session");
  }

  HostIdentity identity() {
    return new HostIdentity(get("machine"), get("boot"));
  }

  String pid() {
    return get("pid");
  }

  /** Returns the agent's private folder, which holds the scratch folders. */
  String folder() {
    return get("folder");
  }

  String socketFolder() {
    return get("sockets");
  }

  String programFolder() {
    return get("program");
  }

  String java() {
    return get("java");
  }

  boolean sharesFolder() {
    return values.containsKey("shared");
  }

  HostCapacity capacity() {
    String[] numbers = get("capacity").split(" ", 2);
    return new HostCapacity(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]));
  }

  /** Returns false if a damaged note could lead to another folder or process than the agent's. */
  boolean areValid() {
    return session().matches("session-[-0-9a-f]{13}")
        && folder().endsWith("/" + session())
        && pid().matches("[0-9]+");
  }

  private String get(String name) {
    return values.getOrDefault(name, "");
  }
}
