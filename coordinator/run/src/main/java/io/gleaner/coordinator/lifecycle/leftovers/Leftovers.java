package io.gleaner.coordinator.lifecycle.leftovers;

import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.launch.Leftover;
import io.gleaner.coordinator.wording.Texts;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobSnapshot.RegisteredWorker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Stops the workers that a Job's runs have left on other machines, and frees their items. The notes
 * of a live run look the same, so the caller must lead the Job, or know that it has no run.
 */
public record Leftovers(List<Leftover> all) {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns whether the worker with this id is one of them. */
  public boolean include(String workerId) {
    return all.stream().anyMatch(left -> left.workers().contains(workerId));
  }

  /** Returns whether any of the workers may still be running an item. */
  public boolean anyLive(JobSnapshot job) {
    return all.stream().anyMatch(left -> isLive(left, job));
  }

  public Leftovers without(Predicate<Leftover> kept) {
    return new Leftovers(all.stream().filter(kept.negate()).toList());
  }

  /** Returns whether the ledger has missed the heartbeats of workers that hold extended leases. */
  public static boolean areOverdue(Leftover left, JobSnapshot job) {
    return registered(left, job).anyMatch(worker -> worker.heldItems() > 0);
  }

  /** Forgets the workers whose leases have all ended, and returns the others. */
  public Leftovers forgetExpired(JobSnapshot job) {
    without(left -> isLive(left, job)).all.forEach(Leftover::forget);
    return without(left -> !isLive(left, job));
  }

  /**
   * Stops the workers, in all places at once, and tells the user what work that cost and which
   * could not be stopped. Returns those for which another try may help.
   *
   * @param cause a clause that says why they are stopped, such as "the Job was cancelled"
   */
  public Leftovers stop(JobSession session, String cause) {
    return stop(session, cause, session::tell);
  }

  private Leftovers stop(JobSession session, String cause, Consumer<String> failures) {
    if (isEmpty()) {
      return this;
    }
    List<Future<Optional<GleanerException>>> stops =
        all.stream().map(left -> Background.begin("stop", () -> tryToStop(left))).toList();
    // The ledger is asked last, so that all workers are stopped even if it does not answer.
    List<Optional<GleanerException>> errors = stops.stream().map(Background::result).toList();
    List<Leftover> remaining = new ArrayList<>();
    for (int at = 0; at < all.size(); at++) {
      Leftover left = all.get(at);
      GleanerException error = errors.get(at).orElse(null);
      if (error == null) {
        left.workers().forEach(id -> session.revoke(id, cause, /* refund= */ true));
        session.tell("stopped the workers %s, because %s.".formatted(left.place(), cause));
      } else {
        failures.accept(notStopped(left, error, session.summary()));
        if (error.kind() == ErrorKind.TRANSIENT) {
          remaining.add(left);
        }
      }
    }
    session.calls().discards().takeAll().forEach(session::tell);
    return new Leftovers(remaining);
  }

  /** Tries again and again to stop the workers, for as long as they hold leases. */
  public void keepStopping(JobSession session, String cause, StopToken until) {
    Leftovers rest = this;
    while (!rest.isEmpty() && until.pause(RETRY_INTERVAL)) {
      rest = rest.stop(session, cause, toldBefore -> {}).forgetExpired(session.summary());
    }
  }

  private static Optional<GleanerException> tryToStop(Leftover left) {
    try {
      left.stop();
      return Optional.empty();
    } catch (GleanerException e) {
      return Optional.of(e);
    }
  }

  private static String notStopped(Leftover left, GleanerException error, JobSnapshot job) {
    long millis = registered(left, job).mapToLong(it -> it.heldUntil() - job.now()).max().orElse(0);
    return "the workers %s could not be stopped (%s). They end with their leases%s."
        .formatted(
            left.place(), error.getMessage(), millis > 0 ? ", in " + Texts.about(millis) : "");
  }

  private static boolean isLive(Leftover left, JobSnapshot job) {
    return registered(left, job).anyMatch(job::isLive);
  }

  private static Stream<RegisteredWorker> registered(Leftover left, JobSnapshot job) {
    return job.workers().stream().filter(it -> left.workers().contains(it.info().id()));
  }
}
