package io.gleaner.coordinator.launch;

import io.gleaner.coordinator.launch.WorkerPool.Status;
import io.gleaner.ledger.JobSnapshot;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * A pool for workers that are started and managed outside this process. It only waits for their Job
 * to end.
 */
public final class WorkersElsewhere implements WorkerPool {
  private final Function<JobSnapshot, Optional<String>> failureReason;
  private final Runnable closing;
  private Consumer<JobSnapshot> observer = job -> {};

  private Status status = new Status(0, false, Optional.empty());

  /**
   * Creates a pool that has not seen the Job yet.
   *
   * @param failureReason returns the failure reason if the Job can never finish, or else empty; it
   *     is called several times a second
   * @param closing releases the resources that {@code failureReason} uses
   */
  public WorkersElsewhere(Function<JobSnapshot, Optional<String>> failureReason, Runnable closing) {
    this.failureReason = failureReason;
    this.closing = closing;
  }

  /** Passes the Job's state to a consumer at every tick, also after the Job has ended. */
  public WorkersElsewhere observedBy(Consumer<JobSnapshot> consumer) {
    observer = consumer;
    return this;
  }

  @Override
  public void tick(JobSnapshot job, boolean ready, Instant now) {
    observer.accept(job);
    boolean ended = job.ended();
    status =
        new Status(0, job.view().isOver(), ended ? Optional.empty() : failureReason.apply(job));
  }

  @Override
  public boolean startsWorkers() {
    return false;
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
