package io.gleaner.coordinator.watch.page;

import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.ledger.JobView;

/** Says in one short sentence why a Job has failed or stands still. */
public final class Reasons {
  private Reasons() {}

  /** Explains a {@link JobView#reason}. The text is empty for a Job that has not failed. */
  public static String ofFailure(String reason) {
    return switch (reason) {
      case "" -> "";
      case JobView.CANCELLED -> "The Job was cancelled.";
      case "FailedItems" -> "More items have failed than the Job tolerates.";
      case "MaxFailedItemsExceeded" -> "The Job stopped early, because too many items had failed.";
      case "DeadlineExceeded" -> "The Job did not finish before its deadline.";
      case "FailurePolicy" -> "An item ended with an exit code that fails the whole Job.";
      case "BackoffLimitExceeded" -> "Too many workers have failed.";
      case "ItemsLost" -> "The queue has lost some of the items.";
      case "TooManyItems" -> "The items have found more items than the Job allows.";
      case "FilesLeft" -> "The items' files were left on a host or in a pod.";
      default -> "The Job has failed: " + reason + ".";
    };
  }

  /** Explains a standstill. The Job's page has the details and the remedy. */
  public static String ofStandstill(Cause cause) {
    return switch (cause) {
      case LEDGER_UNREACHABLE -> "Redis does not answer.";
      case SUSPENDED -> "Nothing runs until the Job is resumed.";
      case LEDGER_FULL -> "Redis is out of memory.";
      case LEDGER_DISK -> "Redis cannot write to its disk.";
      case REPLICAS_MISSING -> "Redis has too few replicas.";
      case RESULTS_WAITING -> "Results are waiting to be collected.";
      case ITEMS_WAITING -> "All remaining items keep asking to wait.";
      case PAUSED -> "An item has paused the Job.";
      case RETRIES_WAITING -> "The workers hold only items that wait for a retry.";
      case BROKER_BLOCKED -> "An alarm of RabbitMQ blocks the filling.";
      case WORKER_ERROR -> "A worker reports that it cannot work.";
      case LOST_HOST -> "A host with running items does not answer.";
      case NOT_SEALED -> "The list of items is not complete yet.";
      case ITEMS_MISSING -> "Unfinished items are missing from the queue.";
      case BROKER_UNREACHABLE -> "The broker does not answer.";
      case NO_WORKER -> "Items are waiting, but no worker is running.";
      case NO_WORKER_FITS -> "An item needs more than any worker has.";
      case END_UNHANDLED -> "The Job has ended, but its onEnd fails, hangs or has no worker.";
      case UNKNOWN -> "Nothing has run for a while, and the cause is unknown.";
    };
  }
}
