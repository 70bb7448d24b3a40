package io.gleaner.coordinator.client;

import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.coordinator.session.LastSeen;

/**
 * Suspends, resumes and cancels a Job from outside its run. An applied Job is suspended and resumed
 * by editing its object, because its coordinator would undo a change made only in the ledger.
 */
public record JobAttachment(JobServers servers, JobSession session) {
  /** Suspends the Job at once, which interrupts its running items. */
  public void suspend() {
    if (servers.haveApplied()) {
      servers.suspendApplied(true);
    } else if (!session.summary().ended()) {
      session.suspend(true);
    }
  }

  /** Starts no more items, and suspends the Job once the running ones have ended. */
  public void drain() {
    if (servers.haveApplied()) {
      servers.drainApplied();
    } else {
      session.drain();
    }
  }

  /** Lets a suspended or draining Job continue. */
  public void resume() {
    if (servers.haveApplied()) {
      servers.suspendApplied(false);
    } else {
      session.suspend(false);
    }
  }

  /** Fails the Job as cancelled, unless it has ended. */
  public void cancel() {
    session.cancel();
    if (servers.own()) {
      LastSeen.write(servers.folder(), session);
    }
    try (ControlPlane control = servers.control()) {
      // The coordinator does not read the ledger of a suspended object, and would miss the end.
      ObjectKey key = ControlPlane.key(servers.job());
      control.editor().resumeIfUnfinished(key);
    }
  }
}
