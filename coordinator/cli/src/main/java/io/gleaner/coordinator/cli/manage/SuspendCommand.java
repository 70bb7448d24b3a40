package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.backend.kubernetes.AppliedCluster;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.control.Verdict;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import java.time.Duration;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

@Command(
    name = "suspend",
    description = {
      "Stop a Job's workers until it is resumed, or pause a CronJob.",
      "A suspended CronJob starts no new Jobs.",
      "Running items are interrupted, and start again after gleaner resume."
    },
    footer = {
      "  gleaner suspend thumbs",
      "  gleaner suspend scans --finish",
      "  gleaner suspend job/pi"
    })
public final class SuspendCommand extends Suspension implements Runnable {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  @Option(
      names = "--finish",
      description = "Start no more items, and let the running ones finish before the workers stop.")
  private boolean finish;

  @Override
  public void run() {
    job().ifPresentOrElse(name -> locator().use(name, this::suspend), this::suspendObjects);
  }

  private void suspendObjects() {
    try (ControlPlane open = controlPlane()) {
      for (ObjectKey key : open.keys(words)) {
        if (finish) {
          open.editor().drain(key);
        } else {
          open.editor().suspend(key, true);
        }
        context.println(key + " suspended");
      }
    }
  }

  private void suspend(JobServers servers) {
    if (servers.haveApplied()) {
      // The Job has no ledger until its coordinator has started it.
      long running =
          servers.summary("suspend", new StopSignal()).map(JobSnapshot::running).orElse(0L);
      if (finish) {
        servers.drainApplied();
      } else {
        servers.suspendApplied(true);
      }
      report(servers, running);
      return;
    }
    try (JobAttachment attached = servers.attach("suspend")) {
      JobSession session = attached.session();
      JobSnapshot before = session.summary();
      requireActive(before, "suspend");
      try (AppliedCluster applied = cluster.applied(servers, session.uid()).orElse(null)) {
        if (finish) {
          session.drain();
          report(servers, before.running());
          if (applied != null) {
            suspendAfterDrain(session, applied);
          }
        } else {
          suspendNow(session, applied);
          report(servers, before.running());
        }
        if (applied == null && hasSeparateWorkers(session)) {
          context.say(
              "a worker without --stay exits, and must be started again after gleaner resume.");
        }
      }
    }
  }

  /**
   * Suspends the cluster's Job first, because it would replace the pods that exit on seeing the
   * suspension.
   */
  private static void suspendNow(JobSession session, @Nullable AppliedCluster applied) {
    try {
      if (applied != null) {
        applied.suspend(true);
      }
    } finally {
      session.suspend(true);
    }
  }

  /**
   * Waits for the running items, because no other process would suspend the cluster's Job
   * afterwards.
   */
  private void suspendAfterDrain(JobSession session, AppliedCluster applied) {
    JobSnapshot job = session.summary();
    if (job.view().draining()) {
      context.say(
          "waiting to suspend the Kubernetes Job. If you stop this command, run it again later.");
    }
    while (job.view().draining()) {
      applied.freeItemsOfDeadPods(session, job);
      new StopSignal().goOnOrThrow(POLL_INTERVAL);
      job = session.summary();
    }
    if (job.ended()) {
      context.say(Verdict.sentence(job));
    } else if (job.view().suspended()) {
      applied.suspend(true);
    } else {
      throw GleanerException.permanent(
          "Job %s was resumed before its running items had finished.".formatted(job.job()));
    }
  }

  private void report(JobServers servers, long running) {
    String items = Texts.count(running, "running item");
    String state =
        running == 0
            ? "is suspended: its workers stop"
            : finish
                ? "starts no more items, and is suspended after " + items
                : "is suspended: its workers stop, and %s will start again when it is resumed"
                    .formatted(items);
    context.say("job %s %s.".formatted(servers.job(), state));
  }
}
