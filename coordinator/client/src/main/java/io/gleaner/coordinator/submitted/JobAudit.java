package io.gleaner.coordinator.submitted;

import io.gleaner.coordinator.items.fill.LostItemsCheck;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.Observation;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerRequest;
import java.util.Optional;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Watches one submitted Job of which no item starts. It finds out why, puts back what the broker
 * has taken out of the queue, and fails the Job if its items are lost, because nobody has the list
 * to publish them again. One thread at a time may use it.
 */
final class JobAudit {
  private static final Logger LOG = LoggerFactory.getLogger(JobAudit.class);

  private final SharedServers servers;
  private final Observation observation = new Observation();
  private final Supplier<QueueAccess> queue;
  private final LostItemsCheck lost;
  private volatile Optional<StandstillReport> standstill = Optional.empty();

  /** Begins to watch a Job in this state. */
  JobAudit(SharedServers servers, JobSnapshot job) {
    this.servers = servers;
    long queues = job.submission().orElseThrow().queues();
    this.queue = () -> servers.queue(job, queues, Notices.NONE);
    this.lost = LostItemsCheck.ofSubmitted(queue);
    observation.note(job, job.now());
  }

  /** Returns whether no item has ended since this audit began. */
  boolean appliesTo(JobSnapshot job) {
    return !job.ended() && !job.view().suspended() && observation.isUnchanged(job);
  }

  boolean isDue(JobSnapshot job) {
    return observation.isLookDue(job.now());
  }

  Optional<StandstillReport> standstill() {
    return standstill;
  }

  void check(JobSnapshot job, LedgerCalls ledger, Upkeep.Listener listener) {
    observation.note(job, job.now());
    if (!job.hasList()) {
      putBackReturned(job);
    }
    Optional<String> reason = lost.apply(job);
    // The look at the queue may have taken long.
    if (reason.isPresent()
        && ledger.read(LedgerReading::summary).filter(this::appliesTo).isPresent()) {
      LOG.error(
          "Job {} has {} unfinished items that are neither in its queue nor with a worker, so it fails. To run its list again, delete the Job and submit it anew.",
          job.job(),
          job.unfinished());
      ledger.durably(() -> ledger.send(new LedgerRequest.Fail(0, reason.get())));
    } else if (observation.hasLasted(job.now())) {
      diagnose(job, ledger, listener);
    }
  }

  private void putBackReturned(JobSnapshot job) {
    try (QueueAccess access = queue.get()) {
      long moved = access.admin().putBackReturned();
      if (moved > 0) {
        LOG.info(
            "Put back {} that the broker had taken out of the queue of Job {}, probably because of a policy.",
            Texts.count(moved, "message"),
            job.job());
        observation.restart(job.now());
      }
    } catch (GleanerException e) {
      // The other checks report a queue that is missing or does not answer.
      LOG.debug("the returned messages of Job {} cannot be put back", job.job(), e);
    }
  }

  private void diagnose(JobSnapshot job, LedgerCalls ledger, Upkeep.Listener listener) {
    Optional<StandstillReport> found =
        observation.diagnose(servers.facts(ledger, job), job, job.now());
    if (found.map(it -> it.cause() == Cause.NO_WORKER).orElse(job.responsiveWorkers().isEmpty())) {
      // The Job is only between two turns, which says nothing about what the last one has found.
      return;
    }
    if (found.isPresent()
        && !found.map(StandstillReport::cause).equals(standstill.map(StandstillReport::cause))) {
      // A pause is what the Job's own rule asks for.
      LOG.atLevel(found.get().cause() == Cause.PAUSED ? Level.INFO : Level.WARN)
          .log("Job {} stands still: {}", job.job(), found.get().message());
      listener.stoodStill(job.job(), found.get());
    }
    standstill = found;
  }
}
