package io.gleaner.api;

import com.fasterxml.jackson.annotation.JsonValue;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.JobSnapshot;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * The state of a Job at one moment. It is immutable.
 *
 * <p>Jackson 2 and 3 write it as a JSON object with one member for each accessor, and need no
 * module for that. Times are ISO 8601 texts in UTC, and an absent value is null.
 */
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

  private final Values job;
  private final Parameters parameters;

  /** What the accessors return. */
  record Values(
      String name,
      State state,
      String reason,
      OptionalLong total,
      long succeeded,
      long failed,
      long running,
      Instant createdAt,
      Optional<Instant> endedAt,
      boolean endHandled) {
    static Values of(JobSnapshot job) {
      State state =
          switch (job.view().phase()) {
            case ACTIVE -> job.view().suspended() ? State.SUSPENDED : State.ACTIVE;
            case COMPLETE -> State.COMPLETE;
            case FAILED -> State.FAILED;
          };
      return new Values(
          job.job(),
          state,
          job.view().reason(),
          job.total() < 0 ? OptionalLong.empty() : OptionalLong.of(job.total()),
          job.done(),
          job.failed(),
          job.running(),
          Instant.ofEpochMilli(job.createdAt()),
          job.endedAt() == 0 ? Optional.empty() : Optional.of(Instant.ofEpochMilli(job.endedAt())),
          job.submission().isPresent() ? job.told() : job.ended());
    }
  }

  JobSummary(Values job, Parameters parameters) {
    this.job = job;
    this.parameters = parameters;
  }

  JobSummary(JobSnapshot job, Bytes parameters, Json json) {
    this(Values.of(job), Parameters.stored(job.job(), parameters, json));
  }

  /** Describes a Job whose parameters have not been read. */
  JobSummary(JobSnapshot job) {
    this(
        Values.of(job),
        job.submission().isPresent() ? Parameters.unread(job.job()) : Parameters.none(job.job()));
  }

  /**
   * Returns the Job's name.
   *
   * @return the same as {@link Job#name}
   */
  public String name() {
    return job.name();
  }

  /**
   * Returns when the Job was created, on the clock of Redis. A {@linkplain Job#retry retry} does
   * not change it.
   *
   * @return the time, to the millisecond
   */
  public Instant createdAt() {
    return job.createdAt();
  }

  /**
   * Returns when the Job became complete or failed, on the clock of Redis. A refresh or an update
   * that finds nothing to run counts as a new end.
   *
   * @return the time, or nothing if the Job has not ended, or was ended by Gleaner 0.6.0 or earlier
   */
  public Optional<Instant> endedAt() {
    return job.endedAt();
  }

  /**
   * Returns where the Job stands.
   *
   * @return the state
   */
  public State state() {
    return job.state();
  }

  /**
   * Returns why the Job has failed.
   *
   * @return a word such as {@code FailedItems} or {@code DeadlineExceeded}, or an empty string
   */
  public String reason() {
    return job.reason();
  }

  /**
   * Returns how many items the Job has.
   *
   * @return the number, or nothing while the input is still being read
   */
  public OptionalLong total() {
    return job.total();
  }

  /**
   * Returns how many items have succeeded.
   *
   * @return the number, including earlier runs
   */
  public long succeeded() {
    return job.succeeded();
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

  /**
   * Returns whether a worker has handled the end of a submitted Job, so that {@link
   * WorkerBuilder#onEnd} has returned. Another kind of Job has nothing to handle.
   *
   * @return false while the Job has not ended
   */
  public boolean endHandled() {
    return job.endHandled();
  }

  /**
   * Returns the parameters with which the Job was submitted. They are not part of the summary's
   * JSON.
   *
   * @param <T> the type of the parameters
   * @param type the class of the parameters, such as a record
   * @return a new object
   * @throws IllegalStateException if the Job has none, or this summary is from {@link
   *     GleanerClient#jobs}
   * @throws IllegalArgumentException if the parameters do not fit the type
   */
  public <T> T parameters(Class<T> type) {
    return parameters.as(type);
  }

  /** Returns what Jackson writes. Version 3 reads the annotations of version 2. */
  @JsonValue
  Map<String, @Nullable Object> toJson() {
    Map<String, @Nullable Object> json = new LinkedHashMap<>();
    json.put("name", name());
    json.put("state", state().name());
    json.put("reason", reason());
    json.put("total", total().isPresent() ? total().getAsLong() : null);
    json.put("succeeded", succeeded());
    json.put("failed", failed());
    json.put("running", running());
    json.put("createdAt", createdAt().toString());
    json.put("endedAt", endedAt().map(Instant::toString).orElse(null));
    json.put("endHandled", endHandled());
    return json;
  }

  @Override
  public String toString() {
    return "job %s: %s%s, %s succeeded, %s failed"
        .formatted(
            name(),
            state(),
            reason().isEmpty() ? "" : " (" + reason() + ")",
            succeeded(),
            failed());
  }
}
