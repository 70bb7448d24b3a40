package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.concurrent.SteadyClock;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.results.output.OutputPrinter.OutputClosedException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerRequest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives a {@link WorkerPool} until its Job ends or the run is stopped. It polls the Job a few
 * times a second, and whenever the ledger announces a change. An {@link ItemFlow} fills the Job and
 * collects its results meanwhile, unless another process does.
 */
public final class PollingLoop implements BackendEvents.LoopState {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  private final JobSession session;
  private final StopSignal stop;
  private final Notices notices;
  private final LoopEvents events;
  private final JobPoller poller;
  private final BackendEvents listener;

  /** A monotonic clock, so that changing the system time does not lengthen a worker's back-off. */
  private final InstantSource time = SteadyClock.start();

  /** The latest snapshot of the backlog, until the loop has handled it. */
  private final AtomicReference<@Nullable Backlog> backlog = new AtomicReference<>();

  private StopToken pacing;
  private @Nullable LiveScaling scaling;

  /** Null unless this process leads the Job. */
  private @Nullable BadHosts badHosts;

  private @Nullable RuntimeException failure;
  private boolean ready;
  private boolean stopping;

  /**
   * Creates a loop without starting it.
   *
   * @param stop ends the run before the Job has ended
   * @param progress receives the Job's state at every poll, with the number of items once it is
   *     known
   * @param notices receives what workers write to standard error, and the reason if the run stops
   *     by itself
   */
  public PollingLoop(
      JobSession session,
      StopSignal stop,
      BiConsumer<JobSnapshot, OptionalLong> progress,
      Notices notices) {
    this.session = session;
    this.stop = stop;
    this.notices = notices;
    this.events = new LoopEvents(stop);
    this.pacing = events::await;
    this.poller = new JobPoller(session, progress, notices);
    this.listener = new BackendEvents(session, events, poller, notices, time, this);
  }

  /** Replaces the wait between two polls. Tests use this to control the loop. */
  public PollingLoop pacedBy(StopToken other) {
    pacing = other;
    return this;
  }

  /** Makes this loop answer requests to scale its pool. Only the Job's leader may do that. */
  PollingLoop scaledBy(LiveScaling requests) {
    scaling = requests;
    return this;
  }

  /** Returns the receiver of the backend's reports about the workers. */
  BackendEvents listener() {
    return listener;
  }

  /**
   * Makes this loop act as the leader of a Job that this process fills.
   *
   * @param inputTotal supplies the number of items, which may be known before the seal
   */
  void lead(Supplier<OptionalLong> inputTotal) {
    badHosts = new BadHosts(session, notices);
    badHosts.begin();
    poller.countItemsWith(inputTotal);
  }

  /**
   * Returns the Job's state at the latest poll, or an empty list before the first. May be called
   * from any thread.
   */
  public List<JobSnapshot> seen() {
    return poller.seen();
  }

  /** Signals that the queue exists, so that workers may start. May be called from any thread. */
  void ready() {
    events.add(() -> ready = true);
  }

  /** Passes on a snapshot of the backlog, and lets workers start. Any thread may call it. */
  void backlogChanged(Backlog snapshot) {
    backlog.set(snapshot);
    ready();
  }

  @Override
  public boolean isReady() {
    return ready;
  }

  @Override
  public boolean isStopping() {
    return stopping || stop.requested();
  }

  /**
   * Runs the workers, without filling or collecting, until none is left and either the Job needs no
   * more or the run is stopped. Returns the Job's state at that point, which is durable.
   */
  public JobSnapshot watch(WorkerPool workers) {
    listener.settleIn(workers);
    session
        .calls()
        .subscribe(
            new Ledger.Hints() {
              @Override
              public void changed() {
                // Any event ends the wait for the next poll.
                events.add(() -> {});
              }
            });
    boolean keepRunning = true;
    while (true) {
      JobSnapshot job = poller.poll();
      stopping =
          !keepRunning || stop.requested() || failure != null || isCancelledWithLostHost(job);
      if (stopping) {
        workers.dismiss(time.instant());
      } else {
        listener.countUnexplainedDeaths(job, workers);
        if (scaling != null) {
          scaling.reconcile(session, job, workers, time.instant(), notices);
        }
        handleBacklog(workers);
        workers.tick(job, ready, time.instant());
        if (badHosts != null) {
          badHosts.reconcile(job, workers);
        }
      }
      WorkerPool.Status status = workers.status();
      if (status.failure().isPresent() && !job.ended()) {
        String reason = status.failure().get();
        session.asLeader(token -> new LedgerRequest.Fail(token, reason));
      }
      if (status.atWork() == 0 && (stopping || status.finished())) {
        if (stopping) {
          // The end of the last worker may have been reported just now, and frees its items.
          events.await(Duration.ZERO);
        }
        if (failure != null) {
          throw failure;
        }
        JobSnapshot end = session.durably(session::summary);
        if (!stopping) {
          // Check again with the durable state, because a crash of Redis may have undone the Job's
          // end.
          workers.tick(end, ready, time.instant());
        }
        if (stopping || workers.status().finished()) {
          poller.finish(end);
          return end;
        }
      }
      keepRunning = pacing.pause(POLL_INTERVAL);
    }
  }

  /** Whoever cancels a run does not want to wait for the leases of a lost host. */
  private boolean isCancelledWithLostHost(JobSnapshot job) {
    return badHosts != null && job.view().reason().equals(JobView.CANCELLED) && job.hasLostHolder();
  }

  private void handleBacklog(WorkerPool workers) {
    Backlog latest = backlog.getAndSet(null);
    if (latest != null) {
      workers.observe(latest);
      workers
          .growth()
          .ifPresent(it -> session.asLeader(token -> new LedgerRequest.AllowGrowth(token, it)));
      workers.largestWorkers().ifPresent(largest -> UnfitItems.bury(session, latest, largest));
    }
  }

  /** Stops the run because a background thread has failed. May be called from any thread. */
  void failed(RuntimeException error) {
    if (error instanceof OutputClosedException) {
      if (!stop.requested()) {
        notices.say("standard output was closed by its reader: stopping.");
      }
      stop.request();
    } else {
      events.add(() -> failure = failure == null ? error : failure);
    }
  }
}
