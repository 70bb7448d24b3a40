package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSummary;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** Frees the items of a Job's terminated pods, for a command that is no run. */
public final class DeadPods implements AutoCloseable {
  private final Map<String, TerminatedPod> terminated = new ConcurrentHashMap<>();
  private final JobSession session;
  private final Cluster.Subscription subscription;

  /** Starts watching the pods of the session's Job. */
  public DeadPods(Cluster cluster, JobSession session) {
    this.session = session;
    this.subscription =
        cluster.watchTerminations(
            session.job(), session.uid(), pod -> terminated.putIfAbsent(pod.name(), pod));
  }

  /** Ends the leases of the Job's workers whose pods are known to have terminated. */
  public void freeItems(JobSummary job) {
    for (JobSummary.RegisteredWorker worker : job.workers()) {
      // A worker from a manifest chooses its own id, but has its pod's name as its host name.
      String id = worker.info().id();
      TerminatedPod pod = terminated.get(terminated.containsKey(id) ? id : worker.info().host());
      if (pod != null) {
        session.revoke(id, pod.deleted() ? TerminatedPod.DELETED : "", /* refund= */ pod.deleted());
      }
    }
  }

  @Override
  public void close() {
    subscription.close();
  }
}
