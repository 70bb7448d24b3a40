package io.gleaner.coordinator.backend.slurm.pool;

import io.gleaner.coordinator.backend.slurm.scheduler.Scheduler;
import io.gleaner.coordinator.batch.SlurmJob;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Sees to it that a run leaves nothing in Slurm's queue. */
final class FinalSweep {
  private static final Logger LOG = LoggerFactory.getLogger(FinalSweep.class);

  /** The pauses between the looks at the queue. A job whose script has ended needs a moment. */
  private static final List<Duration> PAUSES =
      List.of(Duration.ofMillis(300), Duration.ofSeconds(1), Duration.ofSeconds(2));

  private static final Duration TIMEOUT = Duration.ofSeconds(6);

  private FinalSweep() {}

  /**
   * Waits briefly for the run's jobs to end, and cancels those that do not. Returns true if Slurm
   * has confirmed that none is left.
   */
  static boolean run(Scheduler scheduler, Predicate<SlurmJob> isOurs) {
    Future<Boolean> sweep = Background.begin("slurm", () -> sweep(scheduler, isOurs));
    try {
      return sweep.get(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (ExecutionException | TimeoutException e) {
      LOG.debug("Slurm did not confirm that all allocations have ended", e);
    }
    sweep.cancel(true);
    return false;
  }

  private static boolean sweep(Scheduler scheduler, Predicate<SlurmJob> isOurs) {
    List<String> left = List.of();
    for (Duration pause : PAUSES) {
      new StopSignal().goOnOrThrow(pause);
      left =
          scheduler.list().stream()
              .filter(isOurs)
              .filter(job -> !job.hasEnded())
              .map(SlurmJob::id)
              .toList();
      if (left.isEmpty()) {
        return true;
      }
    }
    scheduler.cancel(left);
    return false;
  }
}
