package io.gleaner.coordinator.backend;

import io.gleaner.coordinator.backend.WorkerPool.Status;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A pool for workers that are started and managed outside this process. It only waits for their Job
 * to end.
 */
public final class WorkersElsewhere implements WorkerPool {
  private static final Duration WARN_AFTER = Duration.ofSeconds(15);

  private final Function<JobSummary, Optional<String>> failureReason;
  private final Notices notices;
  private final Runnable closing;
  private Consumer<JobSummary> observer = job -> {};

  /**
   * When items began waiting without any live worker, or null if they are not. It is set to the far
   * future once the user has been warned.
   */
  private @Nullable Instant unservedSince;

  private Status status = new Status(0, false, Optional.empty());

  /**
   * Creates a pool that has not seen the Job yet.
   *
   * @param failureReason returns the failure reason if the Job can never finish, or else empty; it
   *     is called several times a second
   * @param closing releases the resources that {@code failureReason} uses
   */
  public WorkersElsewhere(
      Function<JobSummary, Optional<String>> failureReason, Notices notices, Runnable closing) {
    this.failureReason = failureReason;
    this.notices = notices;
    this.closing = closing;
  }

  /** Passes the Job's state to a consumer at every tick, also after the Job has ended. */
  public WorkersElsewhere observedBy(Consumer<JobSummary> consumer) {
    observer = consumer;
    return this;
  }

  @Override
  public void tick(JobSummary job, boolean ready, Instant now) {
    observer.accept(job);
    boolean ended = job.ended();
    status =
        new Status(0, job.view().isOver(), ended ? Optional.empty() : failureReason.apply(job));
    boolean served = !job.lacksWorkers();
    if (served || unservedSince == null) {
      unservedSince = served ? null : now;
    } else if (unservedSince.plus(WARN_AFTER).isBefore(now)) {
      unservedSince = Instant.MAX.minus(WARN_AFTER);
      notices.say(
          "no worker is running for job %s. If you started any, check their output to see why they exited."
              .formatted(job.job()));
    }
  }

  @Override
  public Status status() {
    return status;
  }

  @Override
  public void dismiss(Instant now) {}

  @Override
  public void close() {
    closing.run();
  }
}
