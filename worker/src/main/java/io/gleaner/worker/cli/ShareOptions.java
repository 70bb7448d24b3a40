package io.gleaner.worker.cli;

import static io.gleaner.failure.GleanerException.refuseIf;

import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.worker.state.WorkerSettings;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import picocli.CommandLine.Option;

/**
 * The options that limit a worker to a share of the Job's items, and the exit code that follows from them.
 * <p>With --max-items alone, the worker stops before the Job's end and exits with 75. With --completions K, it exits with 0 after completing its share, provided that K shares cover all items. Each item is committed as done by only one worker, so K such exits leave no item undone.
 */
final class ShareOptions {
  private static final Logger LOG = LoggerFactory.getLogger(ShareOptions.class);

  @Option(
      names = "--max-items",
      paramLabel = "N",
      description =
          "Leave after N items (exit code 75), so that a new process runs the next ones. With"
              + " --completions: exit code 0.")
  private @Nullable Long maxItems;

  @Option(
      names = "--completions",
      paramLabel = "K",
      description =
          "This worker is one of K that each run N items (the completions of the Job that starts"
              + " them); K times N must be at least the number of items.")
  private @Nullable Long completions;

  long maxItems() {
    return maxItems == null ? WorkerSettings.UNLIMITED : maxItems;
  }

  /**
   * Rejects values below 1, and --completions without --max-items.
   */
  void check() {
    atLeastOne("--max-items", maxItems);
    atLeastOne("--completions", completions);
    refuseIf(
        completions != null && maxItems == null,
        "--completions says how many workers share the items: give --max-items too, how many"
            + " items each of them runs.");
  }

  private static void atLeastOne(String option, @Nullable Long number) {
    refuseIf(number != null && number < 1, option + " must be at least 1, not " + number + ".");
  }

  /**
   * Fails before any item runs if the shares cannot cover all items. Does nothing while the total number of items is unknown.
   */
  void check(LedgerReading ledger) {
    if (completions != null) {
      ledger.summary().ifPresent(this::sharesCoverAllItems);
    }
  }

  /**
   * Returns true if the shares together cover all items, and false while the total number of items is unknown. Throws a configuration error if they do not cover them.
   */
  private boolean sharesCoverAllItems(JobSummary job) {
    if (job.total() < 0) {
      return false;
    }
    // Divide and round up.
    long wanted = -Math.floorDiv(-job.total(), maxItems());
    refuseIf(
        completions != null && completions < wanted,
        "The Job has %s items, and %s completions of %s leave some of them undone: set completions"
                .formatted(job.total(), completions, maxItems())
            + " and --completions to %s.".formatted(wanted));
    return true;
  }

  /**
   * Returns the process's exit code, given the code with which the worker ended and the number of items that it completed.
   */
  <L extends Ledger & LedgerReading> ExitCode exitCode(ExitCode code, long done, L ledger) {
    if (completions == null || code != ExitCode.STOPPED || done < maxItems()) {
      return code;
    }
    if (ledger.summary().filter(this::sharesCoverAllItems).isEmpty()) {
      LOG.warn(
          "Did its share, but the Job is not sealed: whether {} completions are all of it is not"
              + " known yet.",
          completions);
      return code;
    }
    try {
      // Wait until the total that was just read, and everything before it, is on disk.
      ledger.barrier().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw GleanerException.unreachable(
          "Did its share, but the ledger does not say that the total is on disk.", e);
    }
    LOG.info("One of {} completions: {} items are done.", completions, done);
    return ExitCode.COMPLETE;
  }
}
