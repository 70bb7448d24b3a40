package io.gleaner.api;

import com.fasterxml.jackson.annotation.JsonValue;
import io.gleaner.coordinator.standstill.StandstillReport;
import java.util.Map;
import java.util.TreeMap;

/**
 * Why a Job stands still, as {@link Job#standstill} has found it. It is immutable, and Jackson 2
 * and 3 write it as a JSON object with one member for each accessor.
 */
public final class Standstill {
  private final String cause;
  private final String message;

  Standstill(StandstillReport found) {
    this.cause = found.cause().word();
    this.message = found.message();
  }

  /**
   * Returns the kind of cause, for programs. Later versions may add further words.
   *
   * @return a word such as {@code NoWorker}, {@code ResultsWaiting} or {@code Unknown}
   */
  public String cause() {
    return cause;
  }

  /**
   * Returns an explanation for people, whose wording may change.
   *
   * @return the facts and the remedy
   */
  public String message() {
    return message;
  }

  @JsonValue
  Map<String, String> toJson() {
    return new TreeMap<>(Map.of("cause", cause, "message", message));
  }

  @Override
  public String toString() {
    return cause + ": " + message;
  }
}
