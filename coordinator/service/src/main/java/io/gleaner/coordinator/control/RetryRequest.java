package io.gleaner.coordinator.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A request to put dead letters back, all if none is named; an annotation of the object. */
public record RetryRequest(String id, List<Long> indexes) {
  /** The annotation. */
  public static final String ANNOTATION = "gleaner.io/retry";

  /** As the annotation has it: the id, then the indexes, blanks between them. */
  public String text() {
    return Stream.concat(Stream.of(id), indexes.stream())
        .map(Object::toString)
        .collect(Collectors.joining(" "));
  }

  /** Reads {@link #text}, and refuses what is something else. */
  public static RetryRequest parse(String text) {
    String[] words = text.strip().split(" +", -1);
    try {
      return new RetryRequest(words[0], Stream.of(words).skip(1).map(Long::valueOf).toList());
    } catch (NumberFormatException e) {
      throw GleanerException.configuration(
          "The annotation %s must be an id and indexes, not '%s'.".formatted(ANNOTATION, text), e);
    }
  }

  /** What came of it, as the object's status has it in {@code retried}. */
  public ObjectNode answer(String sentence) {
    return JsonNodeFactory.instance.objectNode().put("message", sentence).put("request", id);
  }

  /** Whether that is an answer to it. */
  public boolean isAnswered(JsonNode answer) {
    return answer.path("request").asText().equals(id);
  }
}
