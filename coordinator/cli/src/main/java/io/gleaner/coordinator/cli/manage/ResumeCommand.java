package io.gleaner.coordinator.cli.manage;

import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.cli.backend.kubernetes.AppliedCluster;
import io.gleaner.coordinator.cli.relaunch.RestartOptions;
import io.gleaner.coordinator.control.ControlPlane;
import io.gleaner.coordinator.control.JobAttachment;
import io.gleaner.coordinator.control.JobServers;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

@Command(
    name = "resume",
    description = "Resume a suspended Job or CronJob, or with --run a stopped run.",
    footer = {"  gleaner resume thumbs", "  gleaner resume job/pi"})
public final class ResumeCommand extends Suspension implements Callable<Integer> {
  @Mixin private final RestartOptions restart = new RestartOptions();

  @Override
  public Integer call() {
    Optional<JobName> job = job();
    if (job.isPresent()) {
      return restart.after(this, job.get(), this::resume);
    }
    restart.refuseForObjects();
    resumeObjects();
    return ExitCode.COMPLETE.code();
  }

  private void resume(JobServers servers) {
    String aboutWorkers = "";
    if (servers.haveApplied()) {
      servers.suspendApplied(false);
    } else {
      try (JobAttachment attached = servers.attach("resumed");
          AppliedCluster applied =
              cluster.applied(servers, attached.session().uid()).orElse(null)) {
        JobSession session = attached.session();
        // The ledger is resumed first, because new pods would exit on seeing the suspension.
        session.suspend(false);
        if (applied != null) {
          applied.suspend(false);
        }
        // This is checked last, because the Job may have ended while it was suspended, and the
        // cluster must be resumed anyway.
        JobSnapshot job = session.summary();
        if (job.ended() && restart.isWanted()) {
          // Its run may have stopped before it had delivered everything.
          return;
        }
        requireActive(job, "resume");
        if (applied == null && hasSeparateWorkers(session)) {
          aboutWorkers = " Start the workers that have exited again; those with --stay continue.";
        }
      }
    }
    context.say(
        "job %s is resumed.%s%s".formatted(servers.job(), restart.hint(servers), aboutWorkers));
  }

  private void resumeObjects() {
    try (ControlPlane open = controlPlane()) {
      for (ObjectKey key : open.keys(words)) {
        open.editor().suspend(key, false);
        context.println(key + " resumed");
      }
    }
  }
}
