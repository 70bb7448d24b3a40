package io.gleaner.api;

import io.gleaner.failure.GleanerException;
import java.util.function.Supplier;

/** A Job could not be started, reached or continued. The message says why, and what to do. */
public final class JobException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  JobException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Runs internal code, and translates its errors for the caller. */
  static <T> T translating(Supplier<T> work) {
    try {
      return work.get();
    } catch (GleanerException e) {
      throw new JobException(String.valueOf(e.getMessage()), e);
    }
  }

  static void translating(Runnable work) {
    boolean unused =
        translating(
            () -> {
              work.run();
              return true;
            });
  }
}
