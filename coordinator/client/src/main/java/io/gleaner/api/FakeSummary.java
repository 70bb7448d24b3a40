package io.gleaner.api;

import java.time.Instant;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Builds the summary of a Job that has just ended, for the unit test of an {@link EndHandler}.
 *
 * <pre>{@code
 * mailer.ended(new FakeSummary("export-17").withSucceeded(40).withParameters(order).build());
 * }</pre>
 */
public final class FakeSummary {
  private final String job;
  private Parameters parameters;
  private long succeeded;
  private long failed;
  private String reason = "";

  /**
   * Begins with a complete Job that has no items and no parameters.
   *
   * @param job the Job's name
   */
  public FakeSummary(String job) {
    this.job = Objects.requireNonNull(job);
    this.parameters = Parameters.none(job);
  }

  /**
   * Sets the Job's parameters.
   *
   * @param value is returned as it is, without a conversion to JSON
   * @return this builder
   */
  public FakeSummary withParameters(Object value) {
    parameters = new Parameters.Given(Objects.requireNonNull(value));
    return this;
  }

  /**
   * Sets how many items have succeeded.
   *
   * @param count zero or more
   * @return this builder
   */
  public FakeSummary withSucceeded(long count) {
    succeeded = count;
    return this;
  }

  /**
   * Sets how many items have failed. With any, the Job has failed as {@code FailedItems}.
   *
   * @param count zero or more
   * @return this builder
   */
  public FakeSummary withFailed(long count) {
    failed = count;
    return this;
  }

  /**
   * Makes the Job fail for another reason.
   *
   * @param word a {@link JobSummary#reason}, such as {@code Cancelled}
   * @return this builder
   */
  public FakeSummary withReason(String word) {
    reason = Objects.requireNonNull(word);
    return this;
  }

  /**
   * Creates the summary.
   *
   * @return a summary whose times are the present time
   */
  public JobSummary build() {
    String why = reason.isEmpty() && failed > 0 ? "FailedItems" : reason;
    Instant now = Instant.ofEpochMilli(System.currentTimeMillis());
    return new JobSummary(
        new JobSummary.Values(
            job,
            why.isEmpty() ? JobSummary.State.COMPLETE : JobSummary.State.FAILED,
            why,
            OptionalLong.of(succeeded + failed),
            succeeded,
            failed,
            0,
            now,
            Optional.of(now),
            /* endHandled= */ false),
        parameters);
  }
}
