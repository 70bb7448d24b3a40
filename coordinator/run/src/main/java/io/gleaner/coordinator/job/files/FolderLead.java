package io.gleaner.coordinator.job.files;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.owner.FolderInUseException;
import io.gleaner.coordinator.owner.StateLock;
import io.gleaner.statefolder.FolderFence;
import io.gleaner.statefolder.StateFolder;

/** Takes the lead of a Job together with the use of its state folder. */
public record FolderLead(JobSession session) {
  /**
   * Becomes the Job's leader in order to collect its results. A restart of Redis ends all
   * leadership, so if another process still has the state folder or the result log, this one lets
   * it become the leader again and waits for it.
   */
  public void take(JobFiles files) {
    do {
      session.lead();
      StateLock.evictSilentOwner(
          files.folder(), session.calls().retry().stopToken(), session.notices());
    } while ((!tryToReserve(files.folder()) || files.resultsAreInUse()) && session.giveWay());
    reserve(files.folder());
  }

  /**
   * Keeps other nodes from writing to a state folder until the session is closed. Returns false if
   * one of them owns it.
   */
  public boolean tryToReserve(StateFolder folder) {
    try {
      reserve(folder);
      return true;
    } catch (FolderInUseException e) {
      return false;
    }
  }

  /**
   * Keeps other nodes from writing to a state folder until this is closed. Nothing is needed if a
   * process of this machine owns it, because the file locks then decide who writes.
   *
   * @throws FolderInUseException if a process on another node owns the folder
   */
  private void reserve(StateFolder folder) {
    if (folder.exists() && !FolderFence.isInstalled(folder)) {
      try {
        session.releaseOnClose(StateLock.take(folder)::close);
      } catch (FolderInUseException e) {
        if (e.elsewhere().isPresent()) {
          throw e;
        }
      }
    }
  }
}
