package io.gleaner.coordinator.job.session;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.queue.FullQueuePolicy;
import java.time.Duration;
import java.util.List;
import java.util.function.Supplier;

/**
 * Makes a filler wait for room in a full queue, unless that would deadlock. An item that adds other
 * items can be committed only once the Job is sealed, and a worker that holds too many such items
 * stops consuming. The filler must then make room itself, so that it can finish and seal the Job.
 */
final class FillingPolicy implements FullQueuePolicy {
  private final Supplier<JobSnapshot> job;
  private final StopToken stopToken;

  /** The Job's counters when its workers were first seen waiting; empty while they are not. */
  private List<Long> counters = List.of();

  private long waitingSince;

  FillingPolicy(Supplier<JobSnapshot> job, StopToken stopToken) {
    this.job = job;
    this.stopToken = stopToken;
  }

  @Override
  public Action onRefusal() {
    stopToken.goOnOrThrow(Duration.ZERO);
    JobSnapshot seen = job.get();
    List<Long> current =
        holdsLeasesButRunsNothing(seen)
            ? List.of(seen.done(), seen.failed(), seen.retries(), seen.leased())
            : List.of();
    if (current.isEmpty() || !current.equals(counters)) {
      counters = current;
      waitingSince = seen.now();
    }
    // Heartbeats come every third of a lease, so after half a lease every worker has confirmed it.
    boolean deadlocked = seen.now() - waitingSince > seen.spec().shortLeaseMillis() / 2;
    return deadlocked ? Action.MAKE_ROOM : Action.WAIT;
  }

  private static boolean holdsLeasesButRunsNothing(JobSnapshot job) {
    List<RegisteredWorker> live = job.workers().stream().filter(job::isLive).toList();
    return job.total() < 0
        && !job.ended()
        && job.leased() > 0
        && !live.isEmpty()
        && live.stream().allMatch(worker -> worker.info().running() == 0);
  }
}
