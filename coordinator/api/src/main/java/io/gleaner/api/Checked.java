package io.gleaner.api;

import io.gleaner.failure.GleanerException;
import java.util.function.Supplier;

/** Reports an invalid argument of the API with the exception that Java callers expect. */
final class Checked {
  private Checked() {}

  /** Returns the parsed argument, or throws an IllegalArgumentException that says what is wrong. */
  static <T> T argument(Supplier<T> parser) {
    try {
      return parser.get();
    } catch (GleanerException e) {
      throw new IllegalArgumentException(e.getMessage(), e);
    }
  }
}
