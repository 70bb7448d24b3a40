package io.gleaner.worker.handler;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Thrown by a {@link WorkHandler} to fail its attempt with an exit code, so that the Job's rules of
 * {@code --on-exit} apply. Without a rule for that code, the attempt counts like any failed one,
 * unless it asks for a pause in a submitted Job.
 */
public class AttemptFailure extends Exception {
  private static final long serialVersionUID = 1L;
  private static final int MAX_EXIT_CODE = 255;
  private static final Duration MAX_PAUSE = Duration.ofHours(1);

  /** The code that the rules see. */
  private final int exitCode;

  /** The length of a pause, or zero. */
  private final Duration pause;

  /** Creates a failure with an exit code from 1 to 255, and the reason to report. */
  public AttemptFailure(int exitCode, String message) {
    this(exitCode, message, null);
  }

  /** Creates a failure with the exception that caused it. */
  public AttemptFailure(int exitCode, String message, @Nullable Throwable cause) {
    this(exitCode, message, cause, Duration.ZERO);
  }

  /**
   * Creates a failure that sets the length of its own pause, as from a {@code Retry-After} header.
   *
   * @param pause replaces the duration of a {@code Wait} rule, up to an hour; zero keeps it. A
   *     submitted Job pauses even if it has no rule for the exit code.
   */
  public AttemptFailure(int exitCode, String message, @Nullable Throwable cause, Duration pause) {
    super(message, cause);
    if (exitCode < 1 || exitCode > MAX_EXIT_CODE) {
      throw new IllegalArgumentException(
          "The exit code of a failure must be from 1 to 255, not %s.".formatted(exitCode), cause);
    }
    this.exitCode = exitCode;
    this.pause =
        pause.isNegative() ? Duration.ZERO : pause.compareTo(MAX_PAUSE) > 0 ? MAX_PAUSE : pause;
  }

  /** Returns the exit code. */
  public int exitCode() {
    return exitCode;
  }

  /** Returns the length of the pause that the handler asks for, or zero. */
  public Duration pause() {
    return pause;
  }
}
