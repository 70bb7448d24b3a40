package io.gleaner.api;

import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.submitted.Upkeep;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Commit;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.notation.JobName;
import io.gleaner.worker.runtime.JobListener;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Passes a worker's events to the user's {@link WorkerListener}s and {@link EndHandler}. */
final class WorkerEvents implements Upkeep.Listener {
  private static final Logger LOG = LoggerFactory.getLogger(Gleaner.class);

  private final List<WorkerListener> listeners;
  private final @Nullable EndHandler onEnd;
  private final Json json;
  private final @Nullable ClassLoader loader = Thread.currentThread().getContextClassLoader();
  private final AtomicBoolean hasWarned = new AtomicBoolean();

  WorkerEvents(List<WorkerListener> listeners, @Nullable EndHandler onEnd, Json json) {
    this.listeners = List.copyOf(listeners);
    this.onEnd = onEnd;
    this.json = json;
  }

  List<WorkerListener> listeners() {
    return listeners;
  }

  /** Returns the listener for the items of one Job. */
  JobListener of(JobName job) {
    return new JobListener() {
      @Override
      public void committed(List<Commit> commits) {
        if (!listeners.isEmpty()) {
          commits.forEach(commit -> tell(it -> announce(it, job.value(), commit.outcome())));
        }
      }

      @Override
      public void itemFailed() {
        tell(it -> it.itemFailed(job.value()));
      }
    };
  }

  private static void announce(WorkerListener listener, String job, AttemptOutcome outcome) {
    Duration duration = Duration.ofMillis(outcome.durationMillis());
    switch (outcome.kind()) {
      case DONE -> listener.itemSucceeded(job, duration);
      case FAILED, HOST_FAILED, FAILED_FOR_GOOD, FAILED_THE_JOB ->
          listener.attemptFailed(job, duration);
      default -> {}
    }
  }

  @Override
  public boolean hasCallback() {
    return onEnd != null;
  }

  @Override
  public void actOnEnd(JobSnapshot end, Bytes parameters) throws Exception {
    if (onEnd != null) {
      Thread.currentThread().setContextClassLoader(loader);
      onEnd.ended(new JobSummary(end, parameters, json));
    }
  }

  @Override
  public void ended(JobSnapshot end, Bytes parameters) {
    tell(it -> it.jobEnded(new JobSummary(end, parameters, json)));
  }

  @Override
  public void stoodStill(String job, StandstillReport standstill) {
    tell(it -> it.jobStandsStill(job, new Standstill(standstill)));
  }

  private void tell(Consumer<WorkerListener> event) {
    for (WorkerListener listener : listeners) {
      try {
        event.accept(listener);
      } catch (RuntimeException e) {
        if (hasWarned.getAndSet(true)) {
          LOG.debug("A worker's listener has failed.", e);
        } else {
          LOG.warn("A worker's listener has failed. Further failures are logged at DEBUG.", e);
        }
      }
    }
  }
}
