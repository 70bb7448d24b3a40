package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.input.ItemDigest.HighWaterMark;
import java.util.List;
import java.util.Set;

/**
 * What a Job remembers of the plan from which it was made. It is stored as words on one line.
 *
 * @param list the length and the checksum of the whole list
 * @param refreshed whether this version or an earlier one was made by {@code --refresh}
 * @param redo the marks of the {@code --redo} and {@code --redo-all} that no run has completed
 */
public record PlanNote(HighWaterMark list, boolean refreshed, Set<String> redo) {
  static PlanNote parse(String text) {
    List<String> words = List.of(text.strip().split(" ", -1));
    if (words.size() < 3 || !words.get(2).matches("true|false")) {
      throw new IllegalArgumentException("a plan has at least three words");
    }
    return new PlanNote(
        new HighWaterMark(Long.parseLong(words.get(0)), words.get(1)),
        Boolean.parseBoolean(words.get(2)),
        Set.copyOf(words.subList(3, words.size())));
  }

  String text() {
    return list.items() + " " + list.digest() + " " + refreshed + " " + String.join(" ", redo);
  }
}
