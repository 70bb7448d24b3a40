package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.failure.GleanerException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A request to queue a WorkQueueJob's dead letters again. It is stored as an annotation of the
 * object.
 *
 * @param indexes the indexes of the items to retry, or empty for all dead letters
 */
public record RetryRequest(String id, List<Long> indexes) {
  /** The key of the annotation that holds the request. */
  public static final String ANNOTATION = "gleaner.io/retry";

  /** Returns the annotation's value: the id and then the indexes, separated by spaces. */
  public String text() {
    return Stream.concat(Stream.of(id), indexes.stream())
        .map(Object::toString)
        .collect(Collectors.joining(" "));
  }

  /**
   * Parses the format of {@link #text}. Throws a configuration error if an index is not a number.
   */
  public static RetryRequest parse(String text) {
    String[] words = text.strip().split(" +", -1);
    try {
      return new RetryRequest(words[0], Stream.of(words).skip(1).map(Long::valueOf).toList());
    } catch (NumberFormatException e) {
      throw GleanerException.configuration(
          "The annotation %s must be an id and indexes, not '%s'.".formatted(ANNOTATION, text), e);
    }
  }

  /** Builds the reply to this request, which is stored in the field {@code status.retried}. */
  public ObjectNode answer(String sentence) {
    return JsonNodeFactory.instance.objectNode().put("message", sentence).put("request", id);
  }

  /** Returns true if the given value of {@code status.retried} is the reply to this request. */
  public boolean isAnswered(JsonNode answer) {
    return answer.path("request").asText().equals(id);
  }
}
