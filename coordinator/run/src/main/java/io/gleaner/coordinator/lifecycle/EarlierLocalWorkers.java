package io.gleaner.coordinator.lifecycle;

import io.gleaner.config.LocalWorkers;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.process.LeftoverProcesses;
import io.gleaner.statefolder.StateFolder;
import java.util.HashSet;
import java.util.Set;

/** The local workers of a Job's earlier runs, which have died with their run or are about to. */
public final class EarlierLocalWorkers {
  /** A worker that was last heard of this long ago has no short lease, even under overload. */
  private static final long LONGEST_SILENCE_MILLIS = 90_000;

  private final LocalWorkers records;
  private final Set<String> ids;

  /** Notes the workers that are recorded now. */
  public EarlierLocalWorkers(StateFolder folder) {
    records = folder.localWorkers();
    ids = new HashSet<>(records.ids());
  }

  /** Returns true if no worker but these can still be running an item. */
  public boolean areTheOnlyOnes(JobSnapshot job) {
    return job.workers().stream()
        .filter(
            worker -> job.isLive(worker) || job.now() - worker.seenAt() < LONGEST_SILENCE_MILLIS)
        .allMatch(worker -> ids.contains(worker.info().id()));
  }

  /** Returns true if one of these workers is known to have exited. */
  public boolean anyHasExited() {
    return ids.stream().anyMatch(records::hasExited);
  }

  /**
   * Frees the items of the workers that have exited by now. One of them may have killed the run.
   */
  public void freeItems(JobSession session, JobSnapshot job) {
    for (String id : ids.stream().filter(records::hasExited).toList()) {
      if (job.workers().stream().anyMatch(worker -> worker.info().id().equals(id))) {
        LeftoverProcesses.kill(id);
        session.revoke(id, "", /* refund= */ false);
      }
      records.forget(id);
      ids.remove(id);
    }
  }
}
