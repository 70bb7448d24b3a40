package io.gleaner.coordinator.launch;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;

/**
 * Ends a run because its backend has nowhere left to run a worker. The Job has not failed, and can
 * be resumed.
 */
public final class NoWorkersLeftException extends GleanerException {
  private static final long serialVersionUID = 1L;

  /** Creates the error from a sentence that says why no worker can run. */
  public NoWorkersLeftException(String message) {
    super(ErrorKind.PERMANENT, message);
  }
}
