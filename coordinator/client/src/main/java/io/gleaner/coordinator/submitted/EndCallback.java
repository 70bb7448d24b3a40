package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.item.OneLine;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.Phase;
import io.gleaner.ledger.SubmittedInput;
import io.gleaner.reconnect.ExponentialBackoff;
import java.time.Duration;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Calls a worker's {@code onEnd} for a Job that has ended, on one replica and at least once. The
 * caller holds a claim, which it renews like a lease. That is not the Job's lead, so the callback
 * may itself retry or delete the Job.
 */
record EndCallback(LedgerCalls ledger, Upkeep.Listener listener) {
  private static final Logger LOG = LoggerFactory.getLogger(EndCallback.class);
  private static final ExponentialBackoff DELAYS =
      new ExponentialBackoff(Duration.ofSeconds(1), Duration.ofMinutes(10));

  private static final int MAX_ERROR_LENGTH = 300;

  /**
   * Acts on the end of a Job that was seen to be over, unless another replica does. Returns the
   * request that records how it went.
   */
  Optional<LedgerRequest> run(JobSnapshot seen) {
    String holder = JobSession.newHolder();
    long millis = seen.spec().shortLeaseMillis();
    LedgerRequest claim =
        new LedgerRequest.ClaimEnd(seen.generation(), holder, millis, listener.hasCallback());
    long breaks = ledger.breaks();
    if (!(ledger.send(claim) instanceof LedgerReply.Accepted)) {
      return Optional.empty();
    }
    StopSignal returned = new StopSignal();
    Background.repeat(
        "gleaner-end-claim", Duration.ofMillis(millis / 3), returned, () -> renew(claim));
    try {
      return ledger
          .durably(() -> claimed(claim, seen, breaks))
          .flatMap(end ->
              ledger
                  .read(it -> SubmittedInput.parametersOf(end, it))
                  .map(parameters -> call(end, parameters, holder)));
    } finally {
      returned.request();
    }
  }

  /** Returns the Job if this replica has the claim of the end that it has seen. */
  private Optional<JobSnapshot> claimed(LedgerRequest claim, JobSnapshot seen, long breaks) {
    // Redis can have lost the claim only if the connection has broken since.
    return ledger.breaks() == breaks || ledger.send(claim) instanceof LedgerReply.Accepted
        ? ledger
            .read(LedgerReading::summary)
            .filter(now -> now.uid().equals(seen.uid()) && now.generation() == seen.generation())
        : Optional.empty();
  }

  private void renew(LedgerRequest claim) {
    try {
      ledger.send(claim);
    } catch (GleanerException e) {
      LOG.debug("the claim of a Job's end cannot be renewed", e);
    }
  }

  /** Runs the callback, and returns the request that records how it went. */
  private LedgerRequest call(JobSnapshot end, Bytes parameters, String holder) {
    int failures = end.submission().orElseThrow().end().failures();
    try {
      if (failures == 0) {
        announce(end);
        listener.ended(end, parameters);
      }
      listener.actOnEnd(end, parameters);
      return new LedgerRequest.EndHandled(end.generation());
    } catch (Throwable e) {
      // The user's code may throw anything, and that must not end the worker.
      boolean wasStopped = !ledger.retry().stopToken().pause(Duration.ZERO);
      Duration delay = wasStopped ? Duration.ZERO : DELAYS.after(failures + 1);
      if (!wasStopped) {
        LOG.warn(
            "onEnd has failed for Job {}, and is called again in {} s.",
            end.job(),
            delay.toSeconds(),
            e);
      }
      return new LedgerRequest.PostponeEnd(
          end.generation(), holder, delay.toMillis(), OneLine.of(e.toString(), MAX_ERROR_LENGTH));
    } finally {
      // The outcome must be recorded even if the callback was interrupted.
      Thread.interrupted();
    }
  }

  private static void announce(JobSnapshot end) {
    if (end.view().phase() == Phase.COMPLETE) {
      LOG.info("Job {} is complete: {} succeeded, {} failed.", end.job(), end.done(), end.failed());
    } else {
      LOG.warn(
          "Job {} has failed ({}): {} succeeded, {} failed, {} unfinished.",
          end.job(),
          end.view().reason(),
          end.done(),
          end.failed(),
          end.unfinished());
    }
  }
}
