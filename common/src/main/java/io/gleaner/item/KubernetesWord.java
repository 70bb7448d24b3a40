package io.gleaner.item;

import com.fasterxml.jackson.annotation.JsonValue;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** A constant that Kubernetes writes as one word: {@code NON_INDEXED} is {@code NonIndexed}. */
public interface KubernetesWord {
  String name();

  /** The word as Kubernetes writes it. */
  @JsonValue
  default String text() {
    StringBuilder text = new StringBuilder();
    for (String part : name().split("_", -1)) {
      text.append(part.charAt(0)).append(part.substring(1).toLowerCase(Locale.ROOT));
    }
    return text.toString();
  }

  /** The one of these that Kubernetes writes so; empty if there is none. */
  static <T extends KubernetesWord> Optional<T> of(T[] words, String text) {
    return Arrays.stream(words).filter(word -> word.text().equals(text)).findFirst();
  }

  /** How these are written, in their order. */
  static List<String> texts(KubernetesWord... words) {
    return Arrays.stream(words).map(KubernetesWord::text).toList();
  }
}
