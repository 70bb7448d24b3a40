package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.standstill.Diagnosis;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.LedgerReading;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiPredicate;

/** Waits for a {@link LaterRound} of a Job, or cancels it, from outside the Job's run. */
public record LaterRounds(JobServers servers) {
  private static final Duration POLL_INTERVAL = Duration.ofMillis(200);

  /** How long the name may be without a Job, while one round's is replaced with the next. */
  private static final Duration SUCCESSOR_TIMEOUT = Duration.ofSeconds(10);

  /**
   * Waits until no round is open without its Job. Returns the Job as users see it if the round is
   * cancelled instead.
   */
  public Optional<JobSnapshot> await(StopToken stop) {
    Set<Boolean> explained = new HashSet<>();
    return awaitUntil(
        stop,
        (job, round) -> {
          servers.requireRun(round.applyTo(job));
          if ((round.taken() > 0 || !round.isBeingTaken(job))
              && !round.closed()
              && explained.add(round.isBeingTaken(job))) {
            Diagnosis.of(job, round)
                .map(StandstillReport::message)
                .ifPresent(servers.caller()::say);
          }
          return round.cancelled();
        });
  }

  /**
   * Cancels the round, and returns the Job as users then see it. Returns nothing if there is no
   * such round, or if its Job has just been created, which is then the one to cancel.
   */
  public Optional<JobSnapshot> cancel() {
    StopSignal never = new StopSignal();
    if (servers.summary("cancel", never).filter(LaterRound::mayFollow).isEmpty()) {
      return Optional.empty();
    }
    try (JobSession session = servers.session("cancel", never)) {
      session
          .laterRound()
          .ifPresent(round -> session.durably(() -> session.calls().streams(round::cancel)));
    }
    return awaitUntil(never, (job, round) -> !round.isReplacing(job));
  }

  /** Returns the Job with its round once they meet a condition, or nothing once it has no round. */
  private Optional<JobSnapshot> awaitUntil(
      StopToken stop, BiPredicate<JobSnapshot, LaterRound> done) {
    try (LedgerCalls calls = servers.ledger("wait", stop)) {
      StopSignal gone = null;
      while (true) {
        Optional<JobSnapshot> job = calls.read(LedgerReading::summary);
        if (job.isPresent()) {
          Optional<LaterRound> round = calls.streams(it -> LaterRound.read(it, job.get()));
          if (round.isPresent() && done.test(job.get(), round.get())) {
            return Optional.of(round.get().applyTo(job.get()));
          }
          // The note has gone with its Job if that was deleted after it was read.
          if (round.isEmpty() && (gone == null || isStill(job.get(), calls))) {
            return Optional.empty();
          }
          gone = new StopSignal(SUCCESSOR_TIMEOUT);
        } else if (gone == null || gone.requested()) {
          return Optional.empty();
        }
        stop.goOnOrThrow(POLL_INTERVAL);
      }
    }
  }

  private static boolean isStill(JobSnapshot job, LedgerCalls calls) {
    return calls.read(LedgerReading::summary).filter(it -> it.uid().equals(job.uid())).isPresent();
  }
}
