package io.gleaner.coordinator.control;

import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Provenance;
import io.gleaner.notation.JobName;
import java.util.function.Consumer;

/** Reports a Job's outcome, as a sentence for the user and as an exit code. */
public final class Verdict {
  public static String sentence(JobSnapshot job) {
    return sentence(job, job.doneOfList());
  }

  /** Describes the outcome with a count of done items that may include those of earlier lists. */
  public static String sentence(JobSnapshot job, long done) {
    String figures = "%s done, %s failed".formatted(done, job.failed());
    return switch (job.view().phase()) {
      case ACTIVE -> "job %s has not ended: %s.".formatted(job.job(), figures);
      case COMPLETE ->
          job.total() == 0 && done == 0
              ? "job %s is complete: it has 0 items, there was nothing to do.".formatted(job.job())
              : "job %s is complete: %s.".formatted(job.job(), figures);
      case FAILED ->
          "job %s has failed (%s): %s.".formatted(job.job(), job.view().reason(), figures);
    };
  }

  /**
   * Returns the exit code for results that {@linkplain Provenance#needsChoice need a choice}, and
   * explains it. Any other failure comes first.
   */
  public static ExitCode ofOtherWork(JobName job, ExitCode otherwise, Consumer<String> error) {
    if (otherwise != ExitCode.COMPLETE) {
      return otherwise;
    }
    error.accept(
        "The results of job %s do not all come from its current command. The exit code is 2 until you keep them or start anew."
            .formatted(job));
    return ExitCode.USAGE;
  }

  public static ExitCode exitCode(JobSnapshot job) {
    return switch (job.view().phase()) {
      case ACTIVE -> ExitCode.ERROR;
      case COMPLETE -> job.total() >= 0 ? ExitCode.COMPLETE : ExitCode.ERROR;
      case FAILED -> ExitCode.JOB_FAILED;
    };
  }
}
