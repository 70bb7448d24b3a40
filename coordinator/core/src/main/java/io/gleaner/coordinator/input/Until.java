package io.gleaner.coordinator.input;

import io.gleaner.failure.GleanerException;
import io.gleaner.notation.Quantities;
import java.time.Duration;

/** Says when a round ends. */
public sealed interface Until {
  /** The round takes the messages that wait when it begins. */
  record Drained() implements Until {}

  /** The round takes messages until the end message has come. */
  record EndMessage() implements Until {}

  /** The round takes messages until none has come for this long. */
  record Silence(Duration duration) implements Until {
    public Silence {
      GleanerException.refuseIf(
          duration.isNegative() || duration.isZero(),
          "The silence that ends a round must be longer than 0. By default, a round takes only the messages that are waiting.");
    }
  }

  /** Parses the value of {@code --until}. */
  static Until parse(String text) {
    if (text.equals("end")) {
      return new EndMessage();
    }
    GleanerException.refuseIf(
        !Quantities.isDuration(text),
        "--until takes the word end or a duration such as 30s, not '%s'.".formatted(text));
    return new Silence(Quantities.duration(text));
  }
}
