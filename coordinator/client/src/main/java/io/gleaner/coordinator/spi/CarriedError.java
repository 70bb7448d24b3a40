package io.gleaner.coordinator.spi;

import java.util.Objects;

/** Carries an error of any kind, from the caller's own code or from another thread, to the API. */
public final class CarriedError extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public CarriedError(Throwable error) {
    super(error);
  }

  /** Returns the error that is carried. */
  public Throwable error() {
    return Objects.requireNonNull(getCause());
  }
}
