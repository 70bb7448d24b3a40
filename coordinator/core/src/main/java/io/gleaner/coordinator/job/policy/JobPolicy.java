package io.gleaner.coordinator.job.policy;

import static io.gleaner.settings.JobSettings.ACTIVE_DEADLINE;
import static io.gleaner.settings.JobSettings.CHUNK;
import static io.gleaner.settings.JobSettings.LEASE;
import static io.gleaner.settings.JobSettings.MAX_ATTEMPTS;
import static io.gleaner.settings.JobSettings.MAX_FAILED_ITEMS;
import static io.gleaner.settings.JobSettings.MAX_RETRY_DELAY;
import static io.gleaner.settings.JobSettings.MAX_WAITING_RESULTS;
import static io.gleaner.settings.JobSettings.ON_EXIT;
import static io.gleaner.settings.JobSettings.RATE;
import static io.gleaner.settings.JobSettings.RETRY_DELAY;
import static io.gleaner.settings.JobSettings.SPECULATE;
import static io.gleaner.settings.JobSettings.TOLERATE_FAILED_ITEMS;

import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.FailureRule;
import io.gleaner.retry.RetryPolicy;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Settings;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The settings that the ledger applies: the rules for a Job's leases, retries and failures. */
public record JobPolicy(Settings values) {
  /** The policy of a Job that was given no options. */
  public static final JobPolicy DEFAULT = new JobPolicy(Settings.NONE);

  /** Returns the policy from which {@link #ledgerSpec} makes these stored settings. */
  public static JobPolicy storedIn(LedgerSpec spec) {
    RetryPolicy retry = spec.retry();
    Settings values =
        Settings.NONE
            .with(LEASE, Duration.ofMillis(spec.leaseMillis()))
            .with(MAX_ATTEMPTS, retry.maxAttempts())
            .with(RETRY_DELAY, Duration.ofMillis(retry.initialDelayMillis()))
            .with(MAX_RETRY_DELAY, Duration.ofMillis(retry.maxDelayMillis()))
            .with(ON_EXIT, retry.failures().rules())
            .with(RATE, spec.stepMicros())
            .with(MAX_WAITING_RESULTS, spec.maxWaitingResultBytes())
            .with(JobSettings.DISCARD_RESULTS, spec.discardsResults())
            .with(SPECULATE, spec.speculate())
            .with(CHUNK, spec.chunk());
    if (spec.maxFailedItems() != LedgerSpec.UNSET) {
      values = values.with(MAX_FAILED_ITEMS, spec.maxFailedItems());
    }
    if (spec.tolerateFailedItems() != LedgerSpec.UNSET) {
      values = values.with(TOLERATE_FAILED_ITEMS, spec.tolerateFailedItems());
    }
    if (spec.activeDeadlineMillis() != LedgerSpec.UNSET) {
      values = values.with(ACTIVE_DEADLINE, Duration.ofMillis(spec.activeDeadlineMillis()));
    }
    return new JobPolicy(
        values.withAll(JobParameters.order(spec).map(StartOrder::settings).orElse(Settings.NONE)));
  }

  /** Returns this policy with a Job's stored value for each setting that it does not give. */
  public JobPolicy over(LedgerSpec stored) {
    Settings kept = storedIn(stored).values;
    if (StartOrder.of(values, /* columns= */ false).isPresent()) {
      kept = kept.without(JobSettings.LONGEST_FIRST).without(JobSettings.LARGEST_FIRST);
    }
    return new JobPolicy(kept.withAll(values));
  }

  /** Returns how long a worker keeps its items without a heartbeat. */
  public Duration lease() {
    return values.get(LEASE);
  }

  /** Returns the maximum number of attempts at an item, including the first. */
  public int maxAttempts() {
    return values.get(MAX_ATTEMPTS);
  }

  /** Returns the delay before the second attempt, which doubles for each further one. */
  public Duration retryDelay() {
    return values.get(RETRY_DELAY);
  }

  /** Returns the longest delay between two attempts, which is at least the first delay. */
  public Duration maxRetryDelay() {
    return Collections.max(List.of(values.get(MAX_RETRY_DELAY), retryDelay()));
  }

  /** Returns what exit codes mean. The first rule that matches applies. */
  public List<FailureRule> onExit() {
    return values.get(ON_EXIT);
  }

  /** Returns the minimum time between two starts in microseconds, or 0 for none. */
  public long stepMicros() {
    return values.get(RATE);
  }

  /** Returns how many items may fail before the Job fails at once, or null for no limit. */
  public @Nullable Long maxFailedItems() {
    return values.getOrNull(MAX_FAILED_ITEMS);
  }

  /** Returns how many items may fail in a Job that is complete, or null if it was not given. */
  public @Nullable Long tolerateFailedItems() {
    return values.getOrNull(TOLERATE_FAILED_ITEMS);
  }

  /** Returns how long the Job may run, or null for no limit. */
  public @Nullable Duration activeDeadline() {
    return values.getOrNull(ACTIVE_DEADLINE);
  }

  /** Returns how much output may wait to be collected before workers stop taking items. */
  public long maxWaitingResultBytes() {
    return values.get(MAX_WAITING_RESULTS);
  }

  /** Returns whether the Job records only which items are done, and its dead letters. */
  public boolean discardsResults() {
    return values.get(JobSettings.DISCARD_RESULTS);
  }

  /** Returns whether idle workers start second attempts at the longest-running items. */
  public boolean speculate() {
    return values.get(SPECULATE);
  }

  /** Returns how many items share a message, or null to let the handler decide. */
  public @Nullable Integer chunk() {
    return values.getOrNull(CHUNK);
  }

  /**
   * Returns what the ledger stores for a valid policy.
   *
   * @param parameters the Job's identity, from {@link JobParameters}
   * @param defaultChunk the chunk size that suits the handler
   * @param columns whether the items are read as columns
   */
  public LedgerSpec ledgerSpec(String parameters, int defaultChunk, boolean columns) {
    Optional<StartOrder> order = StartOrder.of(values, columns);
    Duration deadline = activeDeadline();
    String own =
        discardsResults() ? LedgerParameters.parse(parameters).withoutResults().text() : parameters;
    return new LedgerSpec(
        order.map(it -> JobParameters.withOrder(own, it)).orElse(own),
        lease().toMillis(),
        new RetryPolicy(
            maxAttempts(),
            retryDelay().toMillis(),
            maxRetryDelay().toMillis(),
            new FailurePolicy(onExit())),
        Objects.requireNonNullElse(maxFailedItems(), LedgerSpec.UNSET),
        Objects.requireNonNullElse(tolerateFailedItems(), LedgerSpec.UNSET),
        deadline == null ? LedgerSpec.UNSET : deadline.toMillis(),
        maxWaitingResultBytes(),
        speculate(),
        speculate() || order.isPresent() ? 0 : Objects.requireNonNullElse(chunk(), defaultChunk),
        stepMicros());
  }
}
