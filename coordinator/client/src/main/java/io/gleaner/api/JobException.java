package io.gleaner.api;

import io.gleaner.coordinator.spi.CarriedError;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import java.util.function.Supplier;

/** A Job could not be started, reached or continued. The message says why, and what to do. */
public sealed class JobException extends RuntimeException permits ServersUnavailableException {
  private static final long serialVersionUID = 1L;

  JobException(String message, Throwable cause) {
    super(message, cause);
  }

  /** Returns the exception that tells the caller about an error of any kind. */
  static JobException of(Throwable error) {
    if (error instanceof CarriedError carrier) {
      return of(carrier.error());
    }
    String message =
        error instanceof GleanerException
            ? GleanerException.messageFor(FrontEnd.JAVA, error)
            : "The run has stopped because of " + error;
    return new JobException(LibraryConflict.explain(error).orElse(message), error);
  }

  /** Runs internal code, and translates its errors for the caller. */
  static <T> T translating(Supplier<T> work) {
    try {
      return work.get();
    } catch (GleanerException | CarriedError | LinkageError e) {
      throw of(e);
    }
  }

  static void translating(Runnable work) {
    translating(() -> {
      work.run();
      return true;
    });
  }
}
