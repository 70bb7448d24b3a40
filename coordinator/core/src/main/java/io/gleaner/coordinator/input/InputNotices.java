package io.gleaner.coordinator.input;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Collects notices about an input and delivers each topic once, however often the input is read.
 * Notices are held back until {@link #deliverTo} is called, because an input is first checked
 * before it is known which rule its Job reads it with. Thread-safe.
 */
public final class InputNotices {
  private final String rawOption;
  private final Set<String> topics = new HashSet<>();
  private final List<String> held = new ArrayList<>();
  private @Nullable Consumer<String> listener;

  /** Creates a collector whose notices name {@code --raw-items} as the way to turn cleaning off. */
  public InputNotices() {
    this("--raw-items");
  }

  /** Creates notices that name {@code rawOption} as the way to turn cleaning off. */
  public InputNotices(String rawOption) {
    this.rawOption = rawOption;
  }

  /** Delivers the notices that were held back, and all later ones as they arise. */
  public synchronized void deliverTo(Consumer<String> next) {
    listener = next;
    held.forEach(next);
    held.clear();
  }

  /** Adds a notice, unless there has been one on the same topic. */
  public synchronized void add(String topic, String notice) {
    if (!topics.add(topic)) {
      return;
    }
    if (listener == null) {
      held.add(notice);
    } else {
      listener.accept(notice);
    }
  }

  String rawOption() {
    return rawOption;
  }
}
