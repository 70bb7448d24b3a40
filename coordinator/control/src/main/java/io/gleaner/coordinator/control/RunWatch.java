package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.CollectingRun;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import java.time.Duration;
import java.util.Optional;

/** Tells whether a live run in another process collects a Job's results. Not thread-safe. */
final class RunWatch {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  /** How long a run may need to lead its Job again after a restart of Redis. */
  private static final Duration REGAIN_TIMEOUT = Duration.ofSeconds(5);

  private final JobServers servers;
  private final JobSession session;
  private long breaks;
  private long regainBy = System.nanoTime();

  RunWatch(JobServers servers, JobSession session) {
    this.servers = servers;
    this.session = session;
  }

  /** Returns whether such a run exists. */
  boolean isCollecting() {
    return run(session.summary()).isPresent();
  }

  /** Waits while such a run is writing the tables or output files of a Job that has ended. */
  void awaitFiles(StopToken stop) {
    try {
      while (session.read(LedgerReading::summary).filter(this::isWriting).isPresent()) {
        stop.goOnOrThrow(POLL_INTERVAL);
      }
    } catch (JobLocator.ServersEndedException e) {
      // A run closes its files before its servers.
    }
  }

  /** A result leaves the ledger only after its output file has been put into place. */
  private boolean isWriting(JobSnapshot job) {
    return job.ended()
        && run(job).filter(it -> it.hasOpenFiles() || job.waitingResults() > 0).isPresent();
  }

  private Optional<CollectingRun> run(JobSnapshot job) {
    if (servers.own()) {
      return Optional.empty();
    }
    if (breaks != session.calls().breaks()) {
      breaks = session.calls().breaks();
      regainBy = System.nanoTime() + REGAIN_TIMEOUT.toNanos();
    }
    boolean mayRegain = job.leader().isEmpty() && System.nanoTime() - regainBy < 0;
    return session
        .calls()
        .streams(CollectingRun::read)
        .filter(it ->
            (mayRegain || it.holder().equals(job.leader())) && !Caller.hasExited(it.holder()));
  }
}
