package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.ledger.InputRule;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerSpec;
import java.util.Optional;

/**
 * What earlier runs have left under a Job's name.
 *
 * @param stored the Job that the ledger has under the name
 * @param leftByUpdate the files of a Job that an update deleted just before it was killed
 * @param queue the queue of the name
 */
public record EarlierJob(
    Optional<JobSnapshot> stored, Optional<JobFiles> leftByUpdate, QueueAccess queue) {
  /**
   * Finds what earlier runs have left under the Job's name. A finished Job that never had any items
   * is deleted, which frees the name.
   */
  static EarlierJob find(
      JobServers servers,
      Optional<JobSnapshot> stored,
      QueueAccess queue,
      String role,
      StopToken stop) {
    stored.ifPresent(job -> JobSession.requireNotSubmitted(servers.job(), job.spec()));
    if (stored.isPresent() && !neverHadItems(servers, stored.get())) {
      return new EarlierJob(stored, Optional.empty(), queue);
    }
    if (stored.isPresent()) {
      try (JobSession session = servers.session(role, stop)) {
        // Another run may have replaced the Job in the meantime.
        if (session.uid().equals(stored.get().uid())) {
          session.lead();
          session.delete(queue);
        }
      }
    }
    return new EarlierJob(Optional.empty(), JobFiles.left(servers.folder()), queue);
  }

  /** Returns the stored Job, or else that of {@link #completeReplacement}. */
  Optional<JobSnapshot> storedOrCompleted(JobServers servers, LedgerSpec asked, StopToken stop) {
    return stored.or(() -> completeReplacement(servers, asked, stop));
  }

  /** Creates and returns the Job that a killed run was about to create, if there is one. */
  Optional<JobSnapshot> completeReplacement(JobServers servers, LedgerSpec asked, StopToken stop) {
    return leftByUpdate.map(left -> {
      LedgerSpec spec = asked.withParameters(keptParameters(left, asked));
      try (JobSession session =
          servers
              .ledger("update", stop)
              .handOver(calls -> {
                queue.createFor(servers.job(), calls);
                return JobSession.open(
                    calls, servers.job(), spec, /* newCommand= */ false, servers.caller().holder());
              })) {
        return session.summary();
      }
    });
  }

  private static String keptParameters(JobFiles left, LedgerSpec asked) {
    return left.nextParameters()
        .orElseGet(
            () -> JobParameters.withInputRule(asked.parameters(), InputRule.RAW.forUpdate()));
  }

  private static boolean neverHadItems(JobServers servers, JobSnapshot job) {
    return job.total() == 0
        && job.view().isOver()
        && !job.spec().hasLineage()
        && !JobParameters.inputRule(job.spec().parameters()).updated()
        && !servers.files(job.uid()).haveEarlier()
        && JobFiles.left(servers.folder()).isEmpty()
        && (servers.own() || !servers.haveApplied());
  }
}
