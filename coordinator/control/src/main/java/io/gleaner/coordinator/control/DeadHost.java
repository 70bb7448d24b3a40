package io.gleaner.coordinator.control;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.lifecycle.WorkerDeath;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import io.gleaner.ledger.LedgerReply;
import java.util.List;

/** Frees the items of a silent host on the user's word that nothing runs there any more. */
public final class DeadHost {
  private DeadHost() {}

  /**
   * Ends the leases of the host's silent workers, refunds their attempts, and returns the number of
   * freed items. Throws a configuration error if the host has no silent worker.
   */
  public static int declare(JobSession session, String host) {
    JobSnapshot job = session.summary();
    List<RegisteredWorker> silent = job.workers().stream().filter(job::isSilent).toList();
    List<String> dead =
        silent.stream()
            .filter(it -> it.info().host().equals(host))
            .map(it -> it.info().id())
            .toList();
    if (dead.isEmpty()) {
      throw GleanerException.configuration(refusal(job, host, silent));
    }
    int items = 0;
    for (String worker : dead) {
      LedgerReply revoked =
          session.revoke(worker, "its host was declared dead", /* refund= */ true);
      items += WorkerDeath.of(worker, 0, revoked, job.spec().chunk()).items().cardinality();
    }
    return items;
  }

  private static String refusal(JobSnapshot job, String host, List<RegisteredWorker> silent) {
    if (job.workers().stream().anyMatch(it -> it.info().host().equals(host))) {
      return "%s has answered within the last %s s, so it cannot be declared dead. If it has only just failed, try again after that time."
          .formatted(host, job.spec().shortLeaseMillis() / 1000);
    }
    List<String> hosts = silent.stream().map(it -> it.info().host()).distinct().sorted().toList();
    return "Job %s has no worker on a host named '%s'. %s"
        .formatted(
            job.job(),
            host,
            hosts.isEmpty()
                ? "It is not waiting for any host."
                : "These hosts do not answer: " + String.join(", ", hosts) + ".");
  }
}
