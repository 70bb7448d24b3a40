package io.gleaner.coordinator.control;

import io.gleaner.item.KubernetesWord;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/** What was told of an object, as kubectl shows it: SuccessfulCreate, from job-controller. */
public record Event(
    Type type, String reason, String from, String message, Instant first, Instant last, int count) {
  /** The most that is kept of an object; the oldest go first. */
  public static final int MOST = 64;

  /** From so many different sentences on, similar events become one. */
  static final int MOST_SIMILAR = 10;

  /** What comes later than this after the one before it begins a new series. */
  static final Duration SERIES = Duration.ofMinutes(10);

  private static final String COMBINED = "(combined from similar events): ";

  /** Whether an event is as it should be. */
  public enum Type implements KubernetesWord {
    NORMAL,
    WARNING
  }

  /** An event that is told for the first time. */
  public static Event of(Type type, String from, String reason, String message, Instant now) {
    return new Event(type, reason, from, message, now, now, 1);
  }

  /** Whether it is about the same as another, whatever the sentences say. */
  boolean isSimilarTo(Event other) {
    return type == other.type && reason.equals(other.reason) && from.equals(other.from);
  }

  /**
   * Adds an event to a copy of those there, in the order of their last times: what is told again is
   * counted, of many similar ones only the latest is written out. Kubernetes: EventCorrelator.
   */
  public static List<Event> add(List<Event> kept, Event told) {
    List<Event> similar = kept.stream().filter(told::isSimilarTo).toList();
    boolean combined = isSeries(similar, told);
    String sentence = combined ? COMBINED + told.message : told.message;
    Optional<Event> before =
        similar.stream()
            .filter(it -> combined ? it.isCombined() : it.message.equals(sentence))
            .findFirst();
    Instant first = before.map(Event::first).orElse(told.last);
    int count = before.map(Event::count).orElse(0) + 1;
    List<Event> events = new ArrayList<>(kept);
    before.ifPresent(events::remove);
    events.add(new Event(told.type, told.reason, told.from, sentence, first, told.last, count));
    events.sort(Comparator.comparing(Event::last));
    return List.copyOf(events.subList(Math.max(0, events.size() - MOST), events.size()));
  }

  /** Whether it would be one sentence too many of its kind within a short time. */
  private static boolean isSeries(List<Event> similar, Event told) {
    Instant begin = told.last;
    int sentences = 1;
    for (int i = similar.size() - 1; i >= 0; i--) {
      Event event = similar.get(i);
      if (event.message.equals(told.message)) {
        // Counted as what it is.
        return false;
      }
      if (!event.last.plus(SERIES).isBefore(begin)) {
        begin = event.first.isBefore(begin) ? event.first : begin;
        sentences += event.isCombined() ? 0 : 1;
      }
    }
    return sentences >= MOST_SIMILAR;
  }

  private boolean isCombined() {
    return message.startsWith(COMBINED);
  }
}
