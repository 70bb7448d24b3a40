package io.gleaner.coordinator.applied.loop;

import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.ProgramRunner;
import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.applied.objects.WorkerStore.LeadReply;
import io.gleaner.coordinator.concurrent.Outage;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.standstill.WatchedJob;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import java.time.Clock;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the applied objects running while this coordinator is the leader. All its state can be read
 * back from the store, so it may be killed at any point, and the next coordinator adopts its
 * workers. Not thread-safe, except for {@link #seen}.
 */
public final class CoordinatorService {
  private static final Logger LOG = LoggerFactory.getLogger(CoordinatorService.class);

  private static final Duration RENEW_INTERVAL = Duration.ofSeconds(3);
  private static final Duration MAX_WAIT = Duration.ofSeconds(1);

  private final Leader leader;
  private final String holder;
  private final WorkQueueScheduler queueJobs;
  private final Clock clock;

  /** The control loop, or null while this coordinator does not consider itself the leader. */
  private @Nullable ControlLoop loop;

  private long token;
  private long renewedAt;
  private long version;
  private boolean standbyReported;
  private boolean failing;
  private @Nullable Outage outage;

  /**
   * Creates a service that is idle until {@link #tick} is called. The clock must have millisecond
   * precision.
   */
  public CoordinatorService(
      ObjectStore objects,
      WorkerStore workers,
      ProgramRunner runner,
      WorkQueueContext queues,
      Clock clock,
      Notices notices) {
    this.leader = new Leader(objects, workers, runner, queues.node(), notices, 0);
    this.holder = queues.holder();
    this.queueJobs = new WorkQueueScheduler(queues, clock, WorkQueueScheduler.MAX_RUNNING);
    this.clock = clock;
  }

  /**
   * Tries to acquire or renew leadership and, as the leader, runs one round. Returns the maximum
   * time to wait for a change before the next call.
   */
  public Duration tick() {
    try {
      ControlLoop leading = lead();
      if (leading == null) {
        endOutage();
        return MAX_WAIT;
      }
      // Read the version before the round, so that a change during the round ends the next wait at
      // once.
      version = leader.objects().awaitChange(0, Duration.ZERO);
      Duration wait = leading.round(clock.instant());
      endOutage();
      return wait.compareTo(MAX_WAIT) < 0 ? wait : MAX_WAIT;
    } catch (StoppedException e) {
      close();
      return MAX_WAIT;
    } catch (GleanerException e) {
      if (e.kind() != ErrorKind.TRANSIENT) {
        throw e;
      }
      failing = true;
      if (outage == null) {
        outage = Outage.join(e, Notices.to(leader::say));
      }
      return MAX_WAIT;
    }
  }

  /** Waits until the store changes, for at most the given time. */
  public void await(Duration wait) {
    try {
      if (loop == null || failing) {
        new StopSignal().pause(wait);
      } else {
        leader.objects().awaitChange(version, wait);
      }
    } catch (GleanerException e) {
      // The next round runs into the same error and reports it.
      failing = failing || e.kind() != ErrorKind.TRANSIENT;
    }
  }

  /** Returns the latest summary of each running WorkQueueJob. Any thread may call this. */
  public List<WatchedJob> seen() {
    return queueJobs.seen();
  }

  /** Gives up leadership. The workers keep running. */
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
        // The leadership will expire by itself.
        LOG.debug("The lead was not given back", e);
      }
    }
  }

  private void endOutage() {
    failing = false;
    if (outage != null) {
      outage.end(Notices.to(leader::say));
      outage = null;
    }
  }

  private void close() {
    // This does not wait for the Jobs' threads, and the workers keep running.
    queueJobs.close();
    loop = null;
  }

  private @Nullable ControlLoop lead() {
    long now = System.nanoTime();
    if (loop != null && now - renewedAt < RENEW_INTERVAL.toNanos()) {
      return loop;
    }
    LeadReply reply = leader.workers().lead(holder, WorkerStore.LEAD_TIME);
    if (reply instanceof LeadReply.Leading leading) {
      renewedAt = now;
      standbyReported = false;
      if (loop == null || token != leading.token()) {
        close();
        token = leading.token();
        loop = new ControlLoop(leader.withToken(token), queueJobs, clock.getZone());
      }
      return loop;
    }
    close();
    if (!standbyReported && reply instanceof LeadReply.LedBy other) {
      standbyReported = true;
      leader.say(
          "Another coordinator leads (%s): waiting until that ends.".formatted(other.holder()));
    }
    return null;
  }
}
