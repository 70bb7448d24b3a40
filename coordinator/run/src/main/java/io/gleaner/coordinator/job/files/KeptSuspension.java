package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.statefolder.StateEntry;
import io.gleaner.statefolder.StateFolder;
import java.util.Optional;

/**
 * Carries a suspension from a Job to the one that replaces it. A note in the state folder has the
 * uid of the replaced Job, so that the suspension survives a kill between the two.
 */
public record KeptSuspension(StateFolder folder) {
  private static final String NOTE = StateEntry.SUSPENDED.fileName();

  /** Durably notes that the successor of the Job with this uid must begin suspended. */
  public void handOnFrom(String uid) {
    folder.write(NOTE, uid);
  }

  /**
   * Suspends a Job that has replaced a suspended one. The caller must lead it, and must not have
   * published any item yet.
   */
  public void applyTo(JobSession session) {
    Optional<String> replaced = folder.note(NOTE);
    if (replaced.isEmpty()) {
      return;
    }
    if (!replaced.get().equals(session.uid()) && session.opened().total() < 0) {
      session.suspend(true);
    }
    folder.delete(NOTE);
  }
}
