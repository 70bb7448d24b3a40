package io.gleaner.worker.handler.output;

import io.gleaner.endpoint.Endpoints;
import io.gleaner.report.ReleasedTexts;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.WarnSignal;
import io.gleaner.worker.handler.Assignment;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The settings that control how a handler runs items.
 *
 * @param worker the worker's id, which commands receive as GLEANER_WORKER
 * @param timeout the time limit for one item, or null for no limit
 * @param grace the time between SIGTERM and SIGKILL, or how long Java code may continue after an
 *     interrupt
 * @param outputs turns what attempts produce into results
 * @param secrets the names of environment variables to hide from commands
 * @param linger how long a command's background processes may continue after it has exited
 * @param warning the signal that comes before an attempt is stopped, or null for none
 */
public record ExecSettings(
    String worker,
    @Nullable Duration timeout,
    Duration grace,
    Outputs outputs,
    Set<String> secrets,
    Duration linger,
    @Nullable WarnSignal warning) {
  private static final int MILLI_DIGITS = 3;

  /** Copies the set of secrets and rejects negative limits. */
  public ExecSettings {
    secrets = Set.copyOf(secrets);
    if (grace.isNegative() || (timeout != null && timeout.isNegative())) {
      throw new IllegalArgumentException("grace and timeout must not be negative");
    }
  }

  /**
   * Creates settings under which a command's background processes are stopped as soon as it exits,
   * and every output is inside its result.
   */
  public ExecSettings(
      String worker,
      @Nullable Duration timeout,
      Duration grace,
      int maxResult,
      Set<String> secrets) {
    this(worker, timeout, grace, Outputs.inline(maxResult), secrets, Duration.ZERO, null);
  }

  /** Returns the settings for the attempts of one worker. */
  public static ExecSettings of(HandlerSettings settings, String worker, Outputs outputs) {
    return new ExecSettings(
        worker,
        settings.itemTimeout(),
        settings.grace(),
        outputs,
        Endpoints.VARIABLES,
        settings.linger(),
        settings.warnSignal());
  }

  /** Returns these settings with the item's own time limit, if it has one. */
  public ExecSettings forItem(Assignment assignment) {
    return assignment.limits() == null
        ? this
        : new ExecSettings(
            worker, assignment.limits().timeout(), grace, outputs, secrets, linger, warning);
  }

  /** Returns the failure reason for an item that exceeds its {@link #timeout}. */
  public String timedOut() {
    BigDecimal seconds =
        BigDecimal.valueOf(Objects.requireNonNull(timeout).toMillis(), MILLI_DIGITS);
    return ReleasedTexts.TIMED_OUT + " after " + seconds.stripTrailingZeros().toPlainString() + "s";
  }

  /** Returns how long an item runs before it is warned of its timeout, or null if it never is. */
  public @Nullable Duration untilWarning() {
    return timeout == null || warning == null ? null : timeout.minus(warning.lead());
  }
}
