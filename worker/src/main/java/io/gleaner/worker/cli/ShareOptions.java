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
 * A worker that runs no more than a share of the Job's items, and what its end means. By itself it
 * has stopped before the Job's end: exit code 75. As one of so many completions it has done its
 * part, and exits with 0 if all parts together are the whole: each counts items that are done by
 * its own commit, an item is done once, so that many such exits leave nothing undone.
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

  /** Refuses what can mean nothing. */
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

  /** Refuses shares that are too small, before anything is run, if the total is known by then. */
  void check(LedgerReading ledger) {
    if (completions != null) {
      ledger.summary().ifPresent(this::suffices);
    }
  }

  /** Whether all shares together are the whole; false as long as nobody knows how much that is. */
  private boolean suffices(JobSummary job) {
    if (job.total() < 0) {
      return false;
    }
    // Rounded up.
    long wanted = -Math.floorDiv(-job.total(), maxItems());
    refuseIf(
        completions != null && completions < wanted,
        "The Job has %s items, and %s completions of %s leave some of them undone: set completions"
                .formatted(job.total(), completions, maxItems())
            + " and --completions to %s.".formatted(wanted));
    return true;
  }

  /** What the process exits with, if its worker ended so and has done so many items. */
  <L extends Ledger & LedgerReading> ExitCode exitCode(ExitCode code, long done, L ledger) {
    if (completions == null || code != ExitCode.STOPPED || done < maxItems()) {
      return code;
    }
    if (ledger.summary().filter(this::suffices).isEmpty()) {
      LOG.warn(
          "Did its share, but the Job is not sealed: whether {} completions are all of it is not"
              + " known yet.",
          completions);
      return code;
    }
    try {
      // The total that was read is on disk, and with it everything before.
      ledger.barrier().toCompletableFuture().join();
    } catch (CompletionException e) {
      throw GleanerException.unreachable(
          "Did its share, but the ledger does not say that the total is on disk.", e);
    }
    LOG.info("One of {} completions: {} items are done.", completions, done);
    return ExitCode.COMPLETE;
  }
}
