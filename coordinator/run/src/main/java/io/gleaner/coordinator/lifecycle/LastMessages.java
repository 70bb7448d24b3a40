package io.gleaner.coordinator.lifecycle;

import io.gleaner.item.ItemNames;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps the latest message of each worker, which may have several lines. Thread-safe. */
final class LastMessages {
  private static final String PREFIX = "gleaner worker: ";
  private static final int MAX_LENGTH = 4000;

  private final Map<String, String> messages = new ConcurrentHashMap<>();

  /** Takes a line of a worker's standard error. */
  void add(String worker, String line) {
    if (line.startsWith(PREFIX)) {
      messages.put(worker, line.substring(PREFIX.length()));
    } else {
      messages.computeIfPresent(
          worker, (id, text) -> continues(text, line) ? text + "\n" + line : text);
    }
  }

  /** Returns the message of a worker that has ended, and forgets it. */
  Optional<String> take(String worker) {
    return Optional.ofNullable(messages.remove(worker));
  }

  private static boolean continues(String text, String line) {
    return text.length() < MAX_LENGTH && !ItemNames.PRINTED_LINE.matcher(line).matches();
  }
}
