package io.gleaner.coordinator.backend.ssh;

import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.io.IOException;
import java.io.Reader;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.stream.Collectors;

/**
 * An agent and those of its workers whose end is not known. While there are any, the note is a file
 * in the Job's state folder, from which a later process adopts or stops them. It is thread-safe.
 */
final class AgentNote {
  private static final String PREFIX = StateEntry.SSH_WORKERS.prefix();
  private static final String FACT = "agent.";
  private static final String WORKER = "worker.";

  final Origin origin;
  final AgentFacts facts;
  private final StateFolder folder;

  /** The workers' positions on their host, by id. */
  private final Map<String, Integer> workers = new HashMap<>();

  /**
   * What an agent was started for.
   *
   * @param index selects the host's range of slot numbers
   * @param digest identifies the Job and the work that the workers do
   */
  record Origin(SshHost host, int index, String digest) {}

  AgentNote(StateFolder folder, Origin origin, AgentFacts facts) {
    this.folder = folder;
    this.origin = origin;
    this.facts = facts;
  }

  /** Reads a folder's notes. A damaged one is skipped, and its workers end with their leases. */
  static List<AgentNote> readAll(StateFolder folder) {
    return folder.names(StateEntry.SSH_WORKERS::equals).stream()
        .flatMap(name -> read(folder, name).stream())
        .toList();
  }

  private static Optional<AgentNote> read(StateFolder folder, String name) {
    try (Reader file = new StringReader(folder.note(name).orElse(""))) {
      Properties stored = new Properties();
      stored.load(file);
      List<String> login = List.of(stored.getProperty("login", "").split(" ", -1));
      Origin origin =
          new Origin(
              new SshHost(stored.getProperty("host", ""), OptionalInt.empty(), login),
              Integer.parseInt(stored.getProperty("index", "")),
              stored.getProperty("digest", ""));
      AgentNote note = new AgentNote(folder, origin, new AgentFacts(section(stored, FACT)));
      section(stored, WORKER)
          .forEach((id, position) -> note.workers.put(id, Integer.valueOf(position)));
      return Optional.of(note).filter(it -> it.facts.areValid());
    } catch (IOException | IllegalArgumentException e) {
      return Optional.empty();
    }
  }

  private static Map<String, String> section(Properties stored, String prefix) {
    return stored.stringPropertyNames().stream()
        .filter(key -> key.startsWith(prefix))
        .collect(Collectors.toMap(key -> key.substring(prefix.length()), stored::getProperty));
  }

  boolean isOn(SshHost host) {
    return host.command().equals(origin.host().command());
  }

  synchronized Map<String, Integer> workers() {
    return Map.copyOf(workers);
  }

  /** Notes a worker, which must not start before this returns. */
  synchronized void add(String id, int position) {
    workers.put(id, position);
    store();
  }

  synchronized void remove(String id) {
    if (workers.remove(id) != null) {
      store();
    }
  }

  synchronized void removeAll() {
    workers.clear();
    store();
  }

  private void store() {
    String name = PREFIX + facts.session();
    if (workers.isEmpty()) {
      folder.delete(name);
      return;
    }
    Properties stored = new Properties();
    stored.setProperty("host", origin.host().name());
    stored.setProperty("login", String.join(" ", origin.host().command()));
    stored.setProperty("index", Integer.toString(origin.index()));
    stored.setProperty("digest", origin.digest());
    facts.values().forEach((key, value) -> stored.setProperty(FACT + key, value));
    workers.forEach((id, position) -> stored.setProperty(WORKER + id, position.toString()));
    StringWriter text = new StringWriter();
    try {
      stored.store(text, "Workers that may be running on an SSH host");
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    folder.write(name, text.toString());
  }
}
