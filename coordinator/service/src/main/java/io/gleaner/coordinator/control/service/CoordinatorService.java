package io.gleaner.coordinator.control.service;

import io.gleaner.coordinator.concurrent.Outage;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.ObjectStore;
import io.gleaner.coordinator.control.ProgramRunner;
import io.gleaner.coordinator.control.WorkerStore;
import io.gleaner.coordinator.control.WorkerStore.LeadReply;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps what runs as it was applied, while it leads. It holds nothing that cannot be read back: it
 * may be killed at any point, and another one adopts its workers. For one thread.
 */
public final class CoordinatorService {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorService.class);

  private static final Duration RENEW_EVERY = Duration.ofSeconds(3);
  private static final Duration LONGEST_PAUSE = Duration.ofSeconds(1);

  private final Leader leader;
  private final String holder;
  private final WorkQueueScheduler queueJobs;
  private final Clock clock;

  /** Null while it does not lead, as far as it knows. */
  private @Nullable ControlLoop loop;

  private long token;
  private long renewedAt;
  private long version;
  private boolean told;
  private boolean failing;
  private @Nullable Outage outage;

  /** A service that does nothing yet. The clock counts whole milliseconds. */
  public CoordinatorService(
      ObjectStore objects,
      WorkerStore workers,
      ProgramRunner runner,
      WorkQueueContext queues,
      Clock clock,
      Consumer<String> notices) {
    this.leader = new Leader(objects, workers, runner, queues.node(), notices, 0);
    this.holder = queues.holder();
    this.queueJobs = new WorkQueueScheduler(queues, clock, WorkQueueScheduler.MOST);
    this.clock = clock;
  }

  /** Makes one round, if it leads; returns how long to wait for a change before the next one. */
  public Duration tick() {
    try {
      ControlLoop leading = lead();
      if (leading == null) {
        endOutage();
        return LONGEST_PAUSE;
      }
      // Known before the round: what changes during it is not waited for.
      version = leader.objects().awaitChange(0, Duration.ZERO);
      Duration wait = leading.round(clock.instant());
      endOutage();
      return wait.compareTo(LONGEST_PAUSE) < 0 ? wait : LONGEST_PAUSE;
    } catch (StoppedException e) {
      close();
      return LONGEST_PAUSE;
    } catch (GleanerException e) {
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
      failing = true;
      if (outage == null) {
        outage = Outage.join(e, leader::say);
      }
      return LONGEST_PAUSE;
    }
  }

  /** Waits for a change of the store, but no longer than that. */
  public void await(Duration wait) {
    try {
      if (loop == null || failing) {
        var unused = new StopSignal().pause(wait);
      } else {
        var unused = leader.objects().awaitChange(version, wait);
      }
    } catch (GleanerException e) {
      // The next round says so.
      failing = failing || e.kind() != ErrorKind.TRANSIENT;
    }
  }

  /** The WorkQueueJobs that run, as they were seen last. From any thread. */
  public List<JobSummary> seen() {
    return queueJobs.seen();
  }

  /** Gives the lead back. The workers run on. */
  public void stepDown() {
    if (outage != null) {
      outage.leave();
      outage = null;
    }
    if (loop != null) {
      close();
      try {
        leader.workers().stepDown(token);
      } catch (GleanerException e) {
        // The lead ends with its time.
        LOG.debug("The lead was not given back", e);
      }
    }
  }

  private void endOutage() {
    failing = false;
    if (outage != null) {
      outage.end(leader::say);
      outage = null;
    }
  }

  private void close() {
    // Without waiting; the workers run on.
    queueJobs.close();
    loop = null;
  }

  private @Nullable ControlLoop lead() {
    long now = System.nanoTime();
    if (loop != null && now - renewedAt < RENEW_EVERY.toNanos()) {
      return loop;
    }
    LeadReply reply = leader.workers().lead(holder, WorkerStore.LEAD_TIME);
    if (reply instanceof LeadReply.Leading leading) {
      renewedAt = now;
      told = false;
      if (loop == null || token != leading.token()) {
        close();
        token = leading.token();
        loop = new ControlLoop(leader.withToken(token), queueJobs, clock.getZone());
      }
      return loop;
    }
    close();
    if (!told && reply instanceof LeadReply.LedBy other) {
      told = true;
      leader.say(
          "Another coordinator leads (%s): waiting until that ends.".formatted(other.holder()));
    }
    return null;
  }
}
