package io.gleaner.coordinator.spi;

import io.gleaner.failure.GleanerException;
import java.util.function.Supplier;

/** Reports an invalid argument of the API with the exception that Java callers expect. */
public final class Checked {
  private Checked() {}

  /** Returns the parsed argument, or throws an IllegalArgumentException that says what is wrong. */
  public static <T> T argument(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (GleanerException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }

  /** Throws an IllegalArgumentException with this message unless the argument is valid. */
  public static void require(boolean valid, String message) {
    if (!valid) {
      throw new IllegalArgumentException(message);
    }
  }
}
