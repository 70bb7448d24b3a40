package io.gleaner.coordinator.backend.kubernetes;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReply;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/** Frees the items of a Job's terminated pods, for a command that is no run. */
public final class DeadPods implements AutoCloseable {
  private final Map<String, TerminatedPod> terminated = new ConcurrentHashMap<>();
  private final JobSession session;
  private final Cluster.Subscription subscription;

  /** The killed pods after whose end the Job has been seen to work. */
  private final Set<String> excused = new HashSet<>();

  private long endedAttempts;
  private int killedWithoutWork;

  /** Starts watching the pods of the session's Job. */
  public DeadPods(Cluster cluster, JobSession session) {
    this.session = session;
    this.subscription =
        cluster.watchTerminations(
            session.job(), session.uid(), pod -> terminated.putIfAbsent(pod.name(), pod));
  }

  /** Ends the leases of the Job's workers whose pods are known to have terminated. */
  public void freeItems(JobSnapshot job) {
    List<String> killed =
        terminated.values().stream()
            .filter(pod -> !pod.killError().isEmpty())
            .map(TerminatedPod::name)
            .toList();
    long attempts = job.done() + job.failed() + job.retries();
    if (revokeWorkers(job) || job.running() > 0 || attempts != endedAttempts) {
      excused.addAll(killed);
    }
    endedAttempts = attempts;
    killedWithoutWork = job.lacksWorkers() ? killed.size() - excused.size() : 0;
  }

  /**
   * Returns how many pods have been killed since an item last ran, or 0 unless items are waiting
   * without a worker. No item can be the cause of those deaths.
   */
  public int killedWithoutWork() {
    return killedWithoutWork;
  }

  /** Returns true if any pod has been killed. */
  public boolean sawKill() {
    return terminated.values().stream().anyMatch(pod -> !pod.killError().isEmpty());
  }

  /** Returns true if any of the terminated workers held an item. */
  private boolean revokeWorkers(JobSnapshot job) {
    boolean heldItems = false;
    for (JobSnapshot.RegisteredWorker worker : job.workers()) {
      // A worker from a manifest chooses its own id, but has its pod's name as its host name.
      String id = worker.info().id();
      TerminatedPod pod = terminated.get(terminated.containsKey(id) ? id : worker.info().host());
      if (pod != null) {
        String error = pod.deleted() ? TerminatedPod.DELETED : pod.killError();
        LedgerReply reply = session.revoke(id, error, /* refund= */ pod.deleted());
        heldItems |= reply instanceof LedgerReply.Revoked revoked && !revoked.held().isEmpty();
      }
    }
    return heldItems;
  }

  @Override
  public void close() {
    subscription.close();
  }
}
