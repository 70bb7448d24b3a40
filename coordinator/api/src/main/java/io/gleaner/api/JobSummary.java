package io.gleaner.api;

import java.util.OptionalLong;

/** The state of a Job at one moment. It is immutable. */
public final class JobSummary {
  /** Where a Job stands. */
  public enum State {
    /** The Job has not ended. Its run may have been interrupted. */
    ACTIVE,
    /** The Job has not ended, and starts no items until it is resumed. */
    SUSPENDED,
    /** Every item has ended, and no more have failed than the Job tolerates. */
    COMPLETE,
    /** The Job has ended without success; {@link JobSummary#reason} says why. */
    FAILED
  }

  private final io.gleaner.ledger.JobSummary job;

  JobSummary(io.gleaner.ledger.JobSummary job) {
    this.job = job;
  }

  /**
   * Returns where the Job stands.
   *
   * @return the state
   */
  public State state() {
    return switch (job.view().phase()) {
      case ACTIVE -> job.view().suspended() ? State.SUSPENDED : State.ACTIVE;
      case COMPLETE -> State.COMPLETE;
      case FAILED -> State.FAILED;
    };
  }

  /**
   * Returns why the Job has failed.
   *
   * @return a word such as {@code FailedItems} or {@code DeadlineExceeded}, or an empty string
   */
  public String reason() {
    return job.view().reason();
  }

  /**
   * Returns how many items the Job has.
   *
   * @return the number, or nothing while the input is still being read
   */
  public OptionalLong total() {
    return job.total() < 0 ? OptionalLong.empty() : OptionalLong.of(job.total());
  }

  /**
   * Returns how many items have succeeded.
   *
   * @return the number, including earlier runs
   */
  public long succeeded() {
    return job.done();
  }

  /**
   * Returns how many items have failed and will not be attempted again.
   *
   * @return the number, including earlier runs
   */
  public long failed() {
    return job.failed();
  }

  /**
   * Returns how many items are running.
   *
   * @return the number, on all workers together
   */
  public long running() {
    return job.running();
  }

  @Override
  public String toString() {
    return "job %s: %s%s, %s succeeded, %s failed"
        .formatted(
            job.job(),
            state(),
            reason().isEmpty() ? "" : " (" + reason() + ")",
            succeeded(),
            failed());
  }
}
