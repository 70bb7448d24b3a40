package io.gleaner.coordinator.description;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.options.Setting;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.FailureRule;
import io.gleaner.retry.RetryPolicy;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rules for a Job's leases, retries and failures, as the user gave them. A null component means
 * the default; {@link #ledgerSpec} fills those in.
 *
 * @param retryDelay the delay before the second attempt, which doubles for each further one
 * @param onExit what exit codes mean; the first rule that matches applies
 * @param stepMicros the minimum time between two starts, in microseconds, or 0 for none
 * @param chunk how many items share a message, or 0 for one message each
 */
public record JobPolicy(
    @Nullable Duration lease,
    @Nullable Integer maxAttempts,
    @Nullable Duration retryDelay,
    @Nullable Duration maxRetryDelay,
    List<FailureRule> onExit,
    long stepMicros,
    @Nullable Long maxFailedItems,
    @Nullable Long tolerateFailedItems,
    @Nullable Duration activeDeadline,
    @Nullable Long maxWaitingResultBytes,
    boolean speculate,
    @Nullable Integer chunk) {

  /** Reports each invalid setting, with a phrase that completes a sentence about it. */
  public void check(BiConsumer<Setting, String> invalid) {
    if (lease != null && lease.compareTo(LedgerSpec.MIN_LEASE) < 0) {
      invalid.accept(Setting.LEASE, "must be at least 3s.");
    }
    if (maxAttempts != null && maxAttempts < 1) {
      invalid.accept(Setting.MAX_ATTEMPTS, "must be at least 1, not %s.".formatted(maxAttempts));
    }
    if (firstDelayMillis() < 0) {
      invalid.accept(Setting.RETRY_DELAY, "must not be negative.");
    }
    if (maxRetryDelay != null && maxRetryDelay.toMillis() < firstDelayMillis()) {
      invalid.accept(Setting.MAX_RETRY_DELAY, "must not be shorter than the first retry delay.");
    }
    if (maxFailedItems != null && maxFailedItems < 0) {
      invalid.accept(Setting.MAX_FAILED_ITEMS, "must not be negative.");
    }
    if (tolerateFailedItems != null && tolerateFailedItems < 0) {
      invalid.accept(Setting.TOLERATE_FAILED_ITEMS, "must not be negative.");
    }
    if (activeDeadline != null && activeDeadline.toMillis() <= 0) {
      invalid.accept(Setting.ACTIVE_DEADLINE, "must be more than 0.");
    }
    if (maxWaitingResultBytes != null && maxWaitingResultBytes < 1) {
      invalid.accept(Setting.MAX_WAITING_RESULTS, "must be at least 1 byte.");
    }
    if (chunk != null && (chunk < 0 || chunk > Chunk.SIZE || chunk % Byte.SIZE != 0)) {
      invalid.accept(Setting.CHUNK, "must be a multiple of 8 up to 512, or 0 for none.");
    }
  }

  /**
   * Returns what the ledger stores for a valid policy.
   *
   * @param parameters the Job's identity, from {@link JobParameters}
   * @param defaultChunk the chunk size that suits the handler
   */
  public LedgerSpec ledgerSpec(String parameters, int defaultChunk) {
    RetryPolicy defaults = RetryPolicy.DEFAULT;
    long longestDelay =
        maxRetryDelay == null
            ? Math.max(defaults.maxDelayMillis(), firstDelayMillis())
            : maxRetryDelay.toMillis();
    return new LedgerSpec(
        parameters,
        lease == null ? LedgerSpec.DEFAULT_LEASE_MILLIS : lease.toMillis(),
        new RetryPolicy(
            Objects.requireNonNullElse(maxAttempts, defaults.maxAttempts()),
            firstDelayMillis(),
            longestDelay,
            new FailurePolicy(onExit)),
        Objects.requireNonNullElse(maxFailedItems, LedgerSpec.UNSET),
        Objects.requireNonNullElse(tolerateFailedItems, LedgerSpec.UNSET),
        activeDeadline == null ? LedgerSpec.UNSET : activeDeadline.toMillis(),
        Objects.requireNonNullElse(
            maxWaitingResultBytes, LedgerSpec.DEFAULT_MAX_WAITING_RESULT_BYTES),
        speculate,
        speculate ? 0 : Objects.requireNonNullElse(chunk, defaultChunk),
        stepMicros);
  }

  private long firstDelayMillis() {
    return retryDelay == null ? RetryPolicy.DEFAULT.initialDelayMillis() : retryDelay.toMillis();
  }
}
