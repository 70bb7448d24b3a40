package io.gleaner.coordinator.client;

import io.gleaner.coordinator.runner.ScaleClient;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;

/** Scales a Job from outside its run. */
public final class JobScaling {
  private JobScaling() {}

  /**
   * Changes the parallelism of the Job's live run, or that of its object if it was applied. Returns
   * a phrase such as "8 items at once".
   */
  public static String scale(JobServers servers, JobSession session, int parallelism) {
    if (servers.haveApplied()) {
      GleanerException.refuseIf(parallelism < 0, "The parallelism must not be negative.");
      try (ControlPlane control = servers.control()) {
        control.editor().scale(ControlPlane.key(servers.job()), parallelism);
      }
      return parallelism + (parallelism == 1 ? " worker" : " workers");
    }
    GleanerException.refuseIf(
        parallelism == 0,
        "A run needs a parallelism of at least 1. To pause it, use gleaner suspend %s."
            .formatted(servers.job()));
    JobSummary job = session.summary();
    if (!job.ended() && !servers.hasRun(job)) {
      throw GleanerException.permanent(
          "Job %s has no run in progress, so there is nothing to scale.%s"
              .formatted(servers.job(), servers.toGoOn(job.uid())));
    }
    return ScaleClient.of(session).scale(parallelism);
  }
}
