package io.gleaner.worker.cli;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.worker.state.WorkerSettings;
import java.time.Duration;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * The options that limit a worker to a share of the Job's items, and the exit code that follows
 * from them.
 *
 * <p>With --max-items alone, the worker stops before the Job's end and exits with 75. With
 * --completions K, it exits with 0 after completing its share, provided that K shares cover all
 * items. Each item is committed as done by only one worker, so K such exits leave no item undone.
 */
final class ShareOptions {
  private static final Logger LOG = LoggerFactory.getLogger(ShareOptions.class);

  /** How long a worker that has finished its share waits for Redis or its replicas to return. */
  private static final Duration CONFIRMATION_WAIT = Duration.ofMinutes(1);

  @Option(
      names = "--max-items",
      paramLabel = "N",
      description =
          "Exit after finishing N items, so that a new process can run the next ones. The exit code is then 75. With --completions, the exit code is 0. Default: no limit.")
  private @Nullable Long maxItems;

  @Option(
      names = "--completions",
      paramLabel = "K",
      description =
          "Use this in a Kubernetes Job with a fixed completion count, and set K to that count. Each worker then exits with 0 when it reaches --max-items. K times --max-items must be at least the total number of items.")
  private @Nullable Long completions;

  boolean isGiven() {
    return maxItems != null || completions != null;
  }

  long maxItems() {
    return maxItems == null ? WorkerSettings.UNLIMITED : maxItems;
  }

  /** Rejects values below 1, and --completions without --max-items. */
  void check() {
    atLeastOne("--max-items", maxItems);
    atLeastOne("--completions", completions);
    refuseIf(
        completions != null && maxItems == null,
        "--completions needs the number of items that each worker runs: give --max-items too.");
  }

  private static void atLeastOne(String option, @Nullable Long number) {
    refuseIf(number != null && number < 1, option + " must be at least 1, not " + number + ".");
  }

  /**
   * Fails before any item runs if the shares cannot cover all items. Does nothing while the total
   * number of items is unknown.
   */
  void check(LedgerReading ledger) {
    if (completions != null) {
      ledger.summary().ifPresent(this::sharesCoverAllItems);
    }
  }

  /**
   * Returns true if the shares together cover all items, and false while the total number of items
   * is unknown. Throws a configuration error if they do not cover them.
   */
  private boolean sharesCoverAllItems(JobSnapshot job) {
    if (job.total() < 0) {
      return false;
    }
    // Divide and round up.
    long wanted = -Math.floorDiv(-job.total(), maxItems());
    refuseIf(
        completions != null && completions < wanted,
        "The Job has %s items, but %s completions of %s items each do not cover them all. Set completions"
                .formatted(job.total(), completions, maxItems())
            + " and --completions to %s.".formatted(wanted));
    return true;
  }

  /**
   * Returns the process's exit code, given the code with which the worker ended and the number of
   * items that it completed.
   */
  <L extends Ledger & LedgerReading> ExitCode exitCode(ExitCode code, long done, L ledger) {
    if (completions == null || code != ExitCode.STOPPED || done < maxItems()) {
      return code;
    }
    ServerWait wait = new ServerWait(CONFIRMATION_WAIT, Notices.to(LOG::warn));
    if (!wait.connect(() -> sharesDurablyCoverAllItems(ledger))) {
      LOG.warn(
          "This worker has finished its share, but the Job's input has not ended, so it is not known whether {} completions cover all items. Exiting with 75.",
          completions);
      return code;
    }
    LOG.info(
        "This worker is one of {} completions and has finished its {} items.", completions, done);
    return ExitCode.COMPLETE;
  }

  /** A retry must read the total again, because Redis may have lost it when the barrier failed. */
  private <L extends Ledger & LedgerReading> boolean sharesDurablyCoverAllItems(L ledger) {
    if (ledger.summary().filter(this::sharesCoverAllItems).isEmpty()) {
      return false;
    }
    try {
      // Wait until the total that was just read, and everything before it, is on disk.
      ledger.barrier().toCompletableFuture().join();
      return true;
    } catch (CompletionException e) {
      throw GleanerException.unreachable(
          "This worker has finished its share, but Redis did not confirm that the Job's item count is saved to disk.",
          e);
    }
  }
}
