package io.gleaner.coordinator.cli.options;

import io.gleaner.config.Quantities;
import io.gleaner.coordinator.description.JobPolicy;
import io.gleaner.coordinator.runner.Halt;
import io.gleaner.options.Converters;
import io.gleaner.options.Setting;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.retry.FailureRule;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options for leases, retries and failure limits, which the ledger stores with the Job. */
public final class JobOptions {
  @Option(
      names = "--lease",
      paramLabel = "D",
      description =
          "How long a worker may go without a heartbeat before its items are given to other workers. Default: 15s.")
  private @Nullable Duration lease;

  @Option(
      names = "--max-attempts",
      paramLabel = "N",
      description = "Maximum number of attempts per item, including the first. Default: 3.")
  @Nullable Integer maxAttempts;

  @Option(
      names = "--retry-delay",
      paramLabel = "D",
      description =
          "Delay before an item's first retry. It doubles with each further retry. Default: 1s.")
  private @Nullable Duration retryDelay;

  @Option(
      names = "--max-retry-delay",
      paramLabel = "D",
      description =
          "Maximum delay between retries. Default: 1m, or --retry-delay if that is longer.")
  private @Nullable Duration maxRetryDelay;

  @Option(
      names = "--on-exit",
      paramLabel = "CODES=ACTION",
      description =
          "Choose what happens when the command exits with one of these codes. ACTION is Count (retry; the default), FailIndex (fail the item without retrying), Ignore (retry without counting the attempt), Wait:D (like Ignore, and start no items for duration D) or FailJob (fail the whole Job). Examples: 75=Wait:30s, 2,64-78=FailIndex, or !1,2=FailJob for all codes except 1 and 2. May be repeated; the first matching rule applies.")
  private List<String> onExit = List.of();

  @Option(
      names = "--rate",
      paramLabel = "N/s",
      description =
          "Start at most N attempts per second (N/s), minute (N/m) or hour (N/h), evenly spaced across all workers. Default: no limit.")
  @Nullable String rate;

  @Option(
      names = "--max-failed-items",
      paramLabel = "N",
      description =
          "Fail the Job immediately when more than N items have failed permanently. Default: no limit.")
  @Nullable Long maxFailedItems;

  @Option(
      names = "--tolerate-failed-items",
      paramLabel = "N",
      description =
          "Treat the Job as successful if at most N items failed permanently. Default: 0.")
  private @Nullable Long tolerateFailedItems;

  @Option(
      names = "--active-deadline",
      paramLabel = "D",
      description =
          "Fail the Job if it is still running after this duration, such as 2h. Default: no limit.")
  public @Nullable Duration activeDeadline;

  @Option(
      names = "--max-waiting-results",
      paramLabel = "BYTES",
      converter = Converters.OfSize.class,
      description =
          "Workers stop taking items while this much output is waiting to be collected. Default: 64MiB.")
  private @Nullable Long maxWaitingResults;

  @Option(
      names = "--speculate",
      description =
          "When workers are idle near the end of the Job, start a second attempt at the longest-running items. The first to finish counts, and the other is killed. Use this only if an item can safely run twice at once. Requires --max-attempts of 2 or more.")
  public boolean speculate;

  @Option(
      names = "--chunk",
      paramLabel = "N",
      description =
          "Maximum number of items in one queue message: 0 (no batching), 8, 16, and so on up to 512. Items are batched only while a batch finishes within a second. Default: 32 when run starts a command for each item, otherwise 512.")
  private @Nullable Integer chunk;

  @Option(
      names = "--queue-type",
      paramLabel = "TYPE",
      description = "RabbitMQ queue type: quorum or classic. Default: quorum.")
  public QueueType queueType = QueueType.QUORUM;

  /** The time between two starts unless {@code --rate} is given; 0 for none. */
  long stepMicros;

  /** The rule of {@code --halt}, which the run enforces as far as the ledger does not. */
  public @Nullable Halt halt;

  /** Makes attempts follow each other without a delay, unless one was given. */
  void retryAtOnce() {
    if (retryDelay == null) {
      retryDelay = Duration.ZERO;
    }
  }

  /** Refuses an invalid policy. */
  public void check() {
    policy().check(Setting::refuseOption);
  }

  /** Returns the policy that the options describe. */
  public JobPolicy policy() {
    return new JobPolicy(
        lease,
        maxAttempts,
        retryDelay,
        maxRetryDelay,
        onExit.stream().map(FailureRule::parse).toList(),
        rate == null ? stepMicros : Quantities.stepMicros(rate),
        maxFailedItems,
        tolerateFailedItems,
        activeDeadline,
        maxWaitingResults,
        speculate,
        chunk);
  }
}
