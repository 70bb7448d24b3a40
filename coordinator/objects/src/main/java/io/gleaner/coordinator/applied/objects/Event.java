package io.gleaner.coordinator.applied.objects;

import io.gleaner.notation.KubernetesWord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * A Kubernetes-style event of an object, such as SuccessfulCreate from job-controller. One instance
 * stands for {@code count} occurrences between the times {@code first} and {@code last}.
 */
public record Event(
    Type type, String reason, String from, String message, Instant first, Instant last, int count) {
  /** The maximum number of events stored per object. The oldest are dropped first. */
  public static final int MAX_PER_OBJECT = 64;

  /** Similar events are combined into one once a series has this many different messages. */
  static final int MAX_SIMILAR = 10;

  /** A gap longer than this between two similar events starts a new series. */
  static final Duration SERIES_GAP = Duration.ofMinutes(10);

  private static final String COMBINED = "(combined from similar events): ";

  /** Says whether an event is routine or reports a problem. */
  public enum Type implements KubernetesWord {
    NORMAL,
    WARNING
  }

  /** Creates an event that has occurred once, at {@code now}. */
  public static Event of(Type type, String from, String reason, String message, Instant now) {
    return new Event(type, reason, from, message, now, now, 1);
  }

  /**
   * Returns true if both events have the same type, reason and source. Their messages may differ.
   */
  boolean isSimilarTo(Event other) {
    return type == other.type && reason.equals(other.reason) && from.equals(other.from);
  }

  /**
   * Returns a copy of the list with the event added, sorted by latest occurrence. As in Kubernetes'
   * EventCorrelator, a repeated event only increases a count, and many similar events are combined
   * into one that shows the latest message.
   */
  public static List<Event> add(List<Event> existing, Event added) {
    List<Event> similar = existing.stream().filter(added::isSimilarTo).toList();
    boolean combined = mustCombine(similar, added);
    String sentence = combined ? COMBINED + added.message : added.message;
    Optional<Event> before =
        similar.stream()
            .filter(it -> combined ? it.isCombined() : it.message.equals(sentence))
            .findFirst();
    Instant first = before.map(Event::first).orElse(added.last);
    int count = before.map(Event::count).orElse(0) + 1;
    List<Event> events = new ArrayList<>(existing);
    before.ifPresent(events::remove);
    events.add(new Event(added.type, added.reason, added.from, sentence, first, added.last, count));
    events.sort(Comparator.comparing(Event::last));
    return List.copyOf(events.subList(Math.max(0, events.size() - MAX_PER_OBJECT), events.size()));
  }

  /**
   * Returns true if the new event must be combined, because its series has reached {@link
   * #MAX_SIMILAR} different messages.
   */
  private static boolean mustCombine(List<Event> similar, Event added) {
    Instant begin = added.last;
    int distinctMessages = 1;
    for (int i = similar.size() - 1; i >= 0; i--) {
      Event event = similar.get(i);
      if (event.message.equals(added.message)) {
        // An exact repeat increases the count of the existing event instead.
        return false;
      }
      if (!event.last.plus(SERIES_GAP).isBefore(begin)) {
        begin = event.first.isBefore(begin) ? event.first : begin;
        distinctMessages += event.isCombined() ? 0 : 1;
      }
    }
    return distinctMessages >= MAX_SIMILAR;
  }

  private boolean isCombined() {
    return message.startsWith(COMBINED);
  }
}
