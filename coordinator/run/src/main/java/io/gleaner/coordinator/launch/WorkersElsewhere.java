package io.gleaner.coordinator.launch;

import io.gleaner.coordinator.launch.WorkerPool.Status;
import io.gleaner.ledger.JobSummary;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Workers that somebody else keeps running: this program only waits for the end of their Job. */
public final class WorkersElsewhere implements WorkerPool {
  private static final Duration PATIENCE = Duration.ofSeconds(15);

  private final Function<JobSummary, Optional<String>> givenUp;
  private final Consumer<String> notices;
  private final Runnable closing;

  /** Since when items have waited without any worker; the end of time once that was said. */
  private @Nullable Instant deserted;

  private Status status = new Status(0, false, Optional.empty());

  /**
   * Nothing was heard of them yet.
   *
   * @param givenUp says why a Job that has not ended never will, as a reason of its condition;
   *     empty while it may. Asked several times a second
   * @param closing lets go of what {@code givenUp} asks
   */
  public WorkersElsewhere(
      Function<JobSummary, Optional<String>> givenUp, Consumer<String> notices, Runnable closing) {
    this.givenUp = givenUp;
    this.notices = notices;
    this.closing = closing;
  }

  @Override
  public void tick(JobSummary job, boolean ready, Instant now) {
    boolean ended = job.ended();
    status = new Status(0, job.view().isOver(), ended ? Optional.empty() : givenUp.apply(job));
    boolean served =
        job.waiting() == 0
            || job.view().suspended()
            || ended
            || job.workers().stream().anyMatch(job::isLive);
    if (served || deserted == null) {
      deserted = served ? null : now;
    } else if (deserted.plus(PATIENCE).isBefore(now)) {
      deserted = Instant.MAX.minus(PATIENCE);
      notices.accept(
          "no worker is at work on job %s. If any were started, their own output says why they ended."
              .formatted(job.job()));
    }
  }

  @Override
  public Status status() {
    return status;
  }

  @Override
  public void dismiss(Instant now) {}

  @Override
  public void close() {
    closing.run();
  }
}
