package io.gleaner.coordinator.concurrent;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;

/**
 * Thrown when work was asked to stop before it was done. This is not a failure, and the work can be
 * resumed.
 */
public final class StoppedException extends GleanerException {
  private static final long serialVersionUID = 1L;

  public StoppedException() {
    // The error is permanent so that retry loops do not retry it.
    super(ErrorKind.PERMANENT, "Stopped before the work was finished.");
  }
}
