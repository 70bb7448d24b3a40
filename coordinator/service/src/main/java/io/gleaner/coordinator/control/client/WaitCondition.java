package io.gleaner.coordinator.control.client;

import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.control.ObjectStore;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** What {@code wait --for} waits for: delete, create, or a condition and its value. */
public record WaitCondition(String what, String condition, String value) {
  private static final Duration LONGEST_LOOK = Duration.ofSeconds(5);

  /** Reads {@code create}, {@code delete} or {@code condition=complete=false}; refuses others. */
  public static WaitCondition parse(String text) {
    String[] parts = text.toLowerCase(Locale.ROOT).split("=", -1);
    if (parts.length == 1 && (parts[0].equals("delete") || parts[0].equals("create"))) {
      return new WaitCondition(parts[0], "", "");
    }
    if (parts[0].equals("condition") && (parts.length == 2 || parts.length == 3)) {
      return new WaitCondition(parts[0], parts[1], parts.length == 3 ? parts[2] : "true");
    }
    throw GleanerException.configuration(
        "--for must be condition=NAME, condition=NAME=VALUE, create or delete, not " + text + ".");
  }

  /** Waits; false if it did not come in time. A condition of what is not there is refused. */
  public boolean await(ObjectStore store, ObjectKey key, Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    long version = 0;
    while (true) {
      Optional<StoredObject> object = store.get(key);
      if (object.isEmpty() && what.equals("condition")) {
        throw ObjectNames.notFound(key);
      }
      if (isMet(object)) {
        return true;
      }
      Duration left = Duration.ofNanos(end - System.nanoTime());
      if (left.isNegative()) {
        return false;
      }
      version = store.awaitChange(version, left.compareTo(LONGEST_LOOK) < 0 ? left : LONGEST_LOOK);
    }
  }

  private boolean isMet(Optional<StoredObject> object) {
    return switch (what) {
      case "delete" -> object.isEmpty();
      case "create" -> object.isPresent();
      default ->
          object.stream()
              .flatMap(there -> there.status().path("conditions").valueStream())
              .filter(there -> there.path("type").asText().equalsIgnoreCase(condition))
              .anyMatch(there -> there.path("status").asText().equalsIgnoreCase(value));
    };
  }
}
