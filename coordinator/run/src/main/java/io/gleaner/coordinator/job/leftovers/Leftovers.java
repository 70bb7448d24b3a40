package io.gleaner.coordinator.job.leftovers;

import io.gleaner.config.StateFolder;
import io.gleaner.coordinator.backend.Leftover;
import io.gleaner.coordinator.backend.ssh.SshLeftover;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Stops the workers that a Job's runs have left on other machines, and frees their items. The notes
 * of a live run look the same, so the caller must lead the Job, or know that it has no run.
 */
public record Leftovers(List<Leftover> all) {
  private static final Duration RETRY_INTERVAL = Duration.ofSeconds(5);

  /** Reads the notes of all backends. */
  public static Leftovers in(StateFolder folder, Map<String, String> env) {
    List<Leftover> all = new ArrayList<>();
    all.addAll(SshLeftover.in(folder, env));
    return new Leftovers(all);
  }

  public boolean isEmpty() {
    return all.isEmpty();
  }

  /** Returns whether the worker with this id is one of them. */
  public boolean include(String workerId) {
    return all.stream().anyMatch(left -> left.workers().contains(workerId));
  }

  /** Returns whether any of the workers may still be running an item. */
  public boolean anyLive(JobSummary job) {
    return all.stream().anyMatch(left -> isLive(left, job));
  }

  public Leftovers without(Predicate<Leftover> kept) {
    return new Leftovers(all.stream().filter(kept.negate()).toList());
  }

  /** Forgets the workers whose leases have all ended, and returns the others. */
  public Leftovers forgetExpired(JobSummary job) {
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
    List<Future<Object>> stops =
        all.stream().map(left -> Background.begin("stop", Executors.callable(left::stop))).toList();
    List<Leftover> stopped = new ArrayList<>();
    List<Leftover> remaining = new ArrayList<>();
    for (int at = 0; at < all.size(); at++) {
      Leftover left = all.get(at);
      try {
        Background.result(stops.get(at));
        stopped.add(left);
      } catch (GleanerException e) {
        failures.accept(notStopped(left, e));
        if (e.kind() == ErrorKind.TRANSIENT) {
          remaining.add(left);
        }
      }
    }
    new Leftovers(stopped).revoke(session, cause);
    return new Leftovers(remaining);
  }

  /** Tries again and again to stop the workers, for as long as they hold leases. */
  public void keepStopping(JobSession session, String cause, StopToken until) {
    Leftovers rest = this;
    while (!rest.isEmpty() && until.pause(RETRY_INTERVAL)) {
      rest = rest.stop(session, cause, toldBefore -> {}).forgetExpired(session.summary());
    }
  }

  private void revoke(JobSession session, String cause) {
    for (Leftover left : all) {
      for (String id : left.workers()) {
        String reason = "its worker was stopped, because " + cause;
        session.durably(
            () ->
                session.calls().send(new LedgerRequest.Revoke(0, id, reason, /* refund= */ true)));
      }
    }
  }

  private static String notStopped(Leftover left, GleanerException error) {
    return "the workers %s could not be stopped (%s). They end with their leases."
        .formatted(left.place(), error.getMessage());
  }

  private static boolean isLive(Leftover left, JobSummary job) {
    return job.workers().stream()
        .anyMatch(it -> job.isLive(it) && left.workers().contains(it.info().id()));
  }
}
