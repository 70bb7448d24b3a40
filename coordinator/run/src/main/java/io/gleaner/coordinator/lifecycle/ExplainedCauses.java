package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.ledger.JobSnapshot;
import java.util.EnumSet;
import java.util.Set;

/**
 * The causes of a standstill that the process which fills a Job does not announce, because they are
 * part of a correct run, or because it reports and removes them itself.
 */
final class ExplainedCauses {
  /** A filler waits for its own input, publishes missing items, and is told when it is blocked. */
  private static final Set<Cause> OF_FILLER =
      Set.of(Cause.NOT_SEALED, Cause.ITEMS_MISSING, Cause.BROKER_BLOCKED);

  private ExplainedCauses() {}

  /** Returns the causes for a process that only fills a Job, whose workers may start later. */
  static Set<Cause> ofFill() {
    Set<Cause> causes = EnumSet.copyOf(OF_FILLER);
    causes.add(Cause.NO_WORKER);
    return causes;
  }

  /** Returns the causes for a process that also drives a pool of workers. */
  static Set<Cause> ofRun(JobSnapshot job, WorkerPool workers) {
    Set<Cause> causes = EnumSet.copyOf(OF_FILLER);
    if (workers.startsWorkers()) {
      causes.add(Cause.NO_WORKER);
    }
    if (workers.largestWorkers().isPresent()) {
      // The pool starts a worker that is large enough, or else the item becomes a dead letter.
      causes.add(Cause.NO_WORKER_FITS);
    }
    if (workers.expectsHosts(job)) {
      causes.add(Cause.UNKNOWN);
    }
    return causes;
  }
}
