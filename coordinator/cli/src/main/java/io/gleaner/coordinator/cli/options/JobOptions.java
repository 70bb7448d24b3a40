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

/** Options that the ledger keeps with the Job, as its spec. */
public final class JobOptions {
  @Option(
      names = "--lease",
      paramLabel = "D",
      description =
          "How long a worker's items stay its own without a heartbeat; a dead worker's items are"
              + " taken over after it. Default: 15s.")
  private @Nullable Duration lease;

  @Option(
      names = "--max-attempts",
      paramLabel = "N",
      description = "How often an item is tried at most. Default: 3.")
  @Nullable Integer maxAttempts;

  @Option(
      names = "--retry-delay",
      paramLabel = "D",
      description = "The delay before the second attempt; it doubles. Default: 1s.")
  private @Nullable Duration retryDelay;

  @Option(
      names = "--max-retry-delay",
      paramLabel = "D",
      description = "The longest delay. Default: 1m, or the retry delay where that is longer.")
  private @Nullable Duration maxRetryDelay;

  @Option(
      names = "--on-exit",
      paramLabel = "CODES=ACTION",
      description =
          "What a command's exit code means: Count (try again), FailIndex (fail the item at once),"
              + " Ignore (try again, not counted), Wait:D (the same, and nothing of the job starts"
              + " for that time) or FailJob. As in 75=Wait:30s, 2,64-78=FailIndex, or !1,2=FailJob"
              + " for all but these. Given several times, the first that matches decides.")
  private List<String> onExit = List.of();

  @Option(
      names = "--rate",
      paramLabel = "N/s",
      description =
          "Start at most so many attempts a second (or /m, /h), all workers together, evenly.")
  @Nullable String rate;

  @Option(
      names = "--max-failed-items",
      paramLabel = "N",
      description = "End the job at once when more items than this have failed for good.")
  @Nullable Long maxFailedItems;

  @Option(
      names = "--tolerate-failed-items",
      paramLabel = "N",
      description = "The job is complete although so many items failed for good. Default: 0.")
  private @Nullable Long tolerateFailedItems;

  @Option(
      names = "--active-deadline",
      paramLabel = "D",
      description = "The job fails so long after it was opened.")
  public @Nullable Duration activeDeadline;

  @Option(
      names = "--max-waiting-results",
      paramLabel = "BYTES",
      converter = Converters.OfSize.class,
      description =
          "Workers take no more items while so much output waits to be collected. Default: 64MiB.")
  private @Nullable Long maxWaitingResults;

  @Option(
      names = "--speculate",
      description =
          "When workers idle at the end, start the longest-running items a second time elsewhere."
              + " The first outcome counts and the other attempt is killed: for handlers that may"
              + " run twice at once. It needs --max-attempts of 2 or more: each start is an attempt.")
  public boolean speculate;

  @Option(
      names = "--chunk",
      paramLabel = "N",
      description =
          "How many items share a message while they end within a second together: 0, 8, 16, up to"
              + " 512. Default: 32 where run starts a command for each, else 512.")
  private @Nullable Integer chunk;

  @Option(
      names = "--queue-type",
      paramLabel = "TYPE",
      description = "quorum or classic, on RabbitMQ. Default: quorum.")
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
