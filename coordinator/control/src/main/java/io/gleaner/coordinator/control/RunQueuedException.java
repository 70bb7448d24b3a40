package io.gleaner.coordinator.control;

import io.gleaner.coordinator.batch.BatchRun;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.files.LastSeen;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;

/** Thrown when a Job has no run now, but Slurm is going to start its run's batch job again. */
final class RunQueuedException extends GleanerException {
  private static final long serialVersionUID = 1L;
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);

  /** The state folder is polled this many times for each query to Slurm's controller. */
  private static final int POLLS_PER_QUESTION = 20;

  private final transient BatchRun run;
  private final transient Optional<LastSeen> seen;

  RunQueuedException(BatchRun run) {
    super(ErrorKind.PERMANENT, run.waitingSentence());
    this.run = run;
    this.seen = LastSeen.read(run.folder());
  }

  /**
   * Waits until the run is back, another command has changed the Job, or Slurm no longer has the
   * batch job. The caller must have closed the Job's servers, because the run needs their lock.
   */
  void awaitChange(Map<String, String> env, StopToken stop) {
    for (int polls = 1;
        isUnchanged() && (polls % POLLS_PER_QUESTION != 0 || run.isQueued(env));
        polls++) {
      stop.goOnOrThrow(POLL_INTERVAL);
    }
  }

  private boolean isUnchanged() {
    return BatchRun.read(run.folder()).equals(Optional.of(run))
        && LastSeen.read(run.folder()).equals(seen);
  }
}
