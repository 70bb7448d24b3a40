package io.gleaner.worker.handler;

import org.jspecify.annotations.Nullable;

/**
 * Thrown by a {@link WorkHandler} to fail its item permanently, so that it is not retried. It has
 * that effect also as a cause of another exception.
 */
public class PermanentFailure extends Exception {
  private static final long serialVersionUID = 1L;

  /** Creates a failure whose message is reported as the reason why the item failed. */
  public PermanentFailure(String message) {
    this(message, null);
  }

  /** Creates a failure with the reason to report and the exception that caused it. */
  public PermanentFailure(String message, @Nullable Throwable cause) {
    super(message, cause);
  }
}
