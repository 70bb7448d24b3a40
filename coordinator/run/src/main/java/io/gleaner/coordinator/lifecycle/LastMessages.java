package io.gleaner.coordinator.lifecycle;

import io.gleaner.item.ItemNames;
import io.gleaner.report.WorkerLine;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/** Keeps the latest message of each worker, which may have several lines. Thread-safe. */
final class LastMessages {

  private static final int MAX_LENGTH = 4000;

  private final Map<String, String> messages = new ConcurrentHashMap<>();

  /** Takes a line of a worker's standard error. */
  void add(String worker, WorkerLine parsed) {
    if (parsed instanceof WorkerLine.Message message) {
      messages.put(worker, message.text());
    } else {
      String line = parsed.line();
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
