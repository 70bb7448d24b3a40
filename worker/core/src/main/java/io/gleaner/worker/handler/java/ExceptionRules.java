package io.gleaner.worker.handler.java;

import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.worker.handler.AttemptFailure;
import io.gleaner.worker.handler.PermanentFailure;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides what an exception of a Java handler means for its attempt.
 *
 * @param job the Job's rules for exit codes, which the worker applies to a plain failure later
 * @param waitOn the types of exception that pause the Job
 * @param keepsPauses whether the pause of an {@link AttemptFailure} needs no rule
 */
record ExceptionRules(
    FailurePolicy job, List<Class<? extends Throwable>> waitOn, boolean keepsPauses) {
  private static final long DEFAULT_PAUSE_MILLIS = 5_000;

  /** A chain of causes may be circular. */
  private static final int MAX_CAUSES = 100;

  /**
   * How an attempt has failed.
   *
   * @param kind is {@link Kind#IGNORED} if the attempt asks to wait without a rule of the Job
   */
  record Failure(Kind kind, int exitCode, String error, long pauseMillis) {}

  ExceptionRules withJob(FailurePolicy rules) {
    return new ExceptionRules(rules, waitOn, keepsPauses);
  }

  ExceptionRules keepingPauses() {
    return new ExceptionRules(job, waitOn, true);
  }

  Failure of(Throwable thrown) {
    Failure plain = plain(thrown);
    boolean hasRule = job.hasRuleFor(plain.exitCode);
    Optional<Throwable> permanent =
        causes(thrown).filter(PermanentFailure.class::isInstance).findFirst();
    if (permanent.isPresent() && !(hasRule && thrown instanceof AttemptFailure)) {
      String error = Objects.requireNonNullElse(permanent.get().getMessage(), "failed for good");
      return new Failure(Kind.FAILED_FOR_GOOD, 1, error, 0);
    }
    boolean asksToWait =
        (keepsPauses && plain.pauseMillis > 0) || causes(thrown).anyMatch(this::isWaitedOn);
    if (hasRule || !asksToWait) {
      return plain;
    }
    long pause = plain.pauseMillis > 0 ? plain.pauseMillis : DEFAULT_PAUSE_MILLIS;
    return new Failure(Kind.IGNORED, plain.exitCode, plain.error, pause);
  }

  private static Failure plain(Throwable thrown) {
    if (thrown instanceof AttemptFailure failure) {
      String error = "%s (exit code %s)".formatted(failure.getMessage(), failure.exitCode());
      return new Failure(Kind.FAILED, failure.exitCode(), error, failure.pause().toMillis());
    }
    return new Failure(Kind.FAILED, 1, "the handler threw " + thrown, 0);
  }

  private boolean isWaitedOn(Throwable cause) {
    return waitOn.stream().anyMatch(type -> type.isInstance(cause));
  }

  private static Stream<Throwable> causes(Throwable thrown) {
    return Stream.iterate(thrown, Objects::nonNull, Throwable::getCause).limit(MAX_CAUSES);
  }
}
