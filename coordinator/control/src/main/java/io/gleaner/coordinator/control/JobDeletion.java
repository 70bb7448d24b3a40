package io.gleaner.coordinator.control;

import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;

/** Cancels and deletes the Job with one uid, and never a later Job of the same name. */
public final class JobDeletion {
  private static final String ROLE = "delete";
  private static final Duration POLL_INTERVAL = Duration.ofMillis(50);

  private JobDeletion() {}

  /**
   * Deletes a Job from its servers and from this machine, unless it is already gone.
   *
   * @param release makes the caller give up the Job's lead and files; it is called once no item
   *     runs
   */
  public static void delete(JobLocator locator, JobName job, String uid, Runnable release) {
    if (locator.configured().isEmpty()
        && !locator.folder(job).exists()
        && !ControlPlane.folder(locator.caller().env()).exists()) {
      return;
    }
    AtomicBoolean deleted = new AtomicBoolean();
    locator.use(job, servers -> deleted.set(deleteFrom(servers, uid, release)));
    if (deleted.get()) {
      locator.forget(job);
    }
  }

  private static boolean deleteFrom(JobServers servers, String uid, Runnable release) {
    if (servers.summary(ROLE, new StopSignal()).filter(it -> it.uid().equals(uid)).isEmpty()) {
      return false;
    }
    servers.requireNotApplied(ROLE, Kind.WORK_QUEUE_JOB);
    try (JobAttachment job = servers.attach(ROLE)) {
      JobSession session = job.session();
      if (!session.uid().equals(uid)) {
        return false;
      }
      if (session.spec().isSubmitted()) {
        job.deleteSubmitted(/* waits= */ true);
        release.run();
        return true;
      }
      job.cancel();
      if (!stop(session)) {
        return false;
      }
      release.run();
      // A retry may have reopened the Job while another process led it.
      return session.tryToLead() && stop(session) && job.delete(/* force= */ true);
    }
  }

  /**
   * Cancels a Job, again if it is reopened, and waits until no item runs. Returns false if the Job
   * is gone.
   */
  public static boolean stop(JobSession session) {
    while (true) {
      Optional<JobSnapshot> job =
          session.read(LedgerReading::summary).filter(it -> it.uid().equals(session.uid()));
      if (job.isEmpty() || job.get().view().isOver()) {
        return job.isPresent();
      }
      if (job.get().ended()) {
        session.calls().retry().stopToken().goOnOrThrow(POLL_INTERVAL);
      } else {
        session.cancel();
      }
    }
  }
}
