package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.folder.ScriptReport;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.failure.ExitCode;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** How an allocation has ended, judging by its script's report and by Slurm's. */
sealed interface AllocationEnd {
  /** The worker has exited, and its commands are gone. */
  record Exited(int code) implements AllocationEnd {}

  /** The worker did not get through to its servers. */
  record NotConnected() implements AllocationEnd {}

  /** The script never ran. It is {@code blameless} if Slurm or a person withdrew the job. */
  record NotStarted(String state, boolean blameless) implements AllocationEnd {}

  /**
   * The worker may still be running. It is {@code blameless} if Slurm or a person ended the job.
   */
  record Lost(String state, boolean blameless) implements AllocationEnd {}

  /** The worker and its commands were ended with their job, and are certainly gone. */
  record Killed(String state, boolean blameless) implements AllocationEnd {}

  /** Returns the end that the script's report proves without Slurm's word, if there is one. */
  static Optional<AllocationEnd> reported(ScriptReport report, boolean registered) {
    int code = report.exitCode().orElse(-1);
    if (code == ExitCode.ERROR.code() && !registered && !report.signalled()) {
      return Optional.of(new NotConnected());
    }
    // After any other exit, only Slurm can tell that the worker's commands are gone too.
    boolean orderly =
        Set.of(ExitCode.COMPLETE, ExitCode.USAGE, ExitCode.JOB_FAILED, ExitCode.STOPPED).stream()
            .anyMatch(it -> it.code() == code);
    return orderly ? Optional.of(new Exited(code)) : Optional.empty();
  }

  /**
   * Returns the end of an allocation that Slurm reports as ended.
   *
   * @param job Slurm's report, or null if Slurm has already forgotten the job
   * @param dead whether Slurm has confirmed that the processes are gone
   */
  static AllocationEnd of(
      ScriptReport report, boolean registered, @Nullable SlurmJob job, boolean dead) {
    Optional<AllocationEnd> reported = reported(report, registered);
    if (reported.isPresent()) {
      return reported.get();
    }
    String state = job == null ? "gone" : job.state();
    boolean takenAway = report.signalled() || (job != null && job.wasTakenAway());
    if (!report.hasStarted() && !registered) {
      return new NotStarted(state, takenAway);
    }
    if (report.exitCode().isPresent()) {
      return takenAway ? new Killed(state, true) : new Exited(report.exitCode().getAsInt());
    }
    boolean blameless = takenAway || job == null;
    return dead ? new Killed(state, blameless) : new Lost(state, blameless);
  }
}
