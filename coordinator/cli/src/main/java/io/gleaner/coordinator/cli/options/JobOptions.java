package io.gleaner.coordinator.cli.options;

import static io.gleaner.coordinator.cli.context.CommonOptions.require;

import io.gleaner.config.Quantities;
import io.gleaner.coordinator.runner.Halt;
import io.gleaner.item.Chunk;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.options.Converters;
import io.gleaner.queue.amqp.QueueType;
import io.gleaner.retry.FailurePolicy;
import io.gleaner.retry.FailureRule;
import io.gleaner.retry.RetryPolicy;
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
  private Duration lease = Duration.ofMillis(LedgerSpec.DEFAULT_LEASE_MILLIS);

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
  private long maxWaitingResults = LedgerSpec.DEFAULT_MAX_WAITING_RESULT_BYTES;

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

  /** Refuses what makes no spec, before anything is begun. */
  void check() {
    LedgerSpec unused = spec("", 0);
  }

  /**
   * The Job's spec, with {@link LedgerSpec#parameters}, and such chunks unless others are asked.
   */
  public LedgerSpec spec(String parameters, int suitable) {
    int size = chunk == null ? suitable : chunk;
    int attempts = maxAttempts == null ? RetryPolicy.DEFAULT.maxAttempts() : maxAttempts;
    long firstDelay =
        retryDelay == null ? RetryPolicy.DEFAULT.initialDelayMillis() : retryDelay.toMillis();
    require(lease.compareTo(LedgerSpec.SHORTEST_LEASE) >= 0, "--lease must be at least 3s.");
    require(attempts >= 1, "--max-attempts must be at least 1, not " + attempts + ".");
    require(
        activeDeadline == null || !activeDeadline.isZero(),
        "--active-deadline must be more than 0.");
    require(maxWaitingResults >= 1, "--max-waiting-results must be at least 1 byte.");
    require(
        size >= 0 && size <= Chunk.SIZE && size % Byte.SIZE == 0,
        "--chunk must be a multiple of 8 up to 512, or 0 for none.");
    long longestDelay =
        maxRetryDelay == null
            ? Math.max(RetryPolicy.DEFAULT.maxDelayMillis(), firstDelay)
            : maxRetryDelay.toMillis();
    require(
        longestDelay >= firstDelay, "--max-retry-delay must not be shorter than --retry-delay.");
    return new LedgerSpec(
        parameters,
        lease.toMillis(),
        new RetryPolicy(
            attempts,
            firstDelay,
            longestDelay,
            new FailurePolicy(onExit.stream().map(FailureRule::parse).toList())),
        count("--max-failed-items", maxFailedItems),
        count("--tolerate-failed-items", tolerateFailedItems),
        activeDeadline == null ? LedgerSpec.UNSET : activeDeadline.toMillis(),
        maxWaitingResults,
        speculate,
        speculate ? 0 : size,
        rate == null ? stepMicros : Quantities.stepMicros(rate));
  }

  private static long count(String option, @Nullable Long items) {
    require(items == null || items >= 0, option + " must not be negative.");
    return items == null ? LedgerSpec.UNSET : items;
  }
}
