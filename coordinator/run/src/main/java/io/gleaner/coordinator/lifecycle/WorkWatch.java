package io.gleaner.coordinator.lifecycle;

import io.gleaner.command.WorkFingerprint;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Provenance;
import io.gleaner.platform.ThisHost;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Compares the work of a Job's separately started workers for its run or its filler. Not
 * thread-safe.
 */
public final class WorkWatch {

  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration WAIT_INTERVAL = Duration.ofMillis(100);

  private final JobSession session;
  private Optional<Provenance.Work> earlierWorker = Optional.empty();
  private Optional<Provenance.Work> ownWork = Optional.empty();
  private long breaksWhenRecorded;
  private boolean knowsResults;
  private boolean heardFromWorker;
  private boolean acceptsFirstWorker;
  private boolean told;
  private long nextPollNanos = System.nanoTime() + POLL_INTERVAL.toNanos();

  WorkWatch(JobSession session) {
    this.session = session;
  }

  /** Records the work of a run, with which any separate workers are compared. */
  void beginRun(WorkFingerprint work, boolean newCommand) {
    if (newCommand) {
      session.calls().streams(Provenance::forgetWorkers);
    }
    ownWork = Optional.of(new Provenance.Work(work.compute(), ThisHost.name(), "run"));
    recordRun();
  }

  private void recordRun() {
    breaksWhenRecorded = session.calls().breaks();
    ownWork.ifPresent(work -> session.calls().streams(work::recordRun));
  }

  /**
   * Notes what is known before the workers of a fill report.
   *
   * @param newCommand whether the user accepts that these workers differ from the earlier ones
   */
  public void beginFill(boolean newCommand) {
    Provenance record = session.provenance();
    // The workers of a Job that this process has just created may have reported already.
    Provenance before =
        session.opened().created() ? Provenance.inheritedBy(session.spec()) : record;
    earlierWorker = before.latest();
    knowsResults = newCommand || !before.makers().isEmpty();
    acceptsFirstWorker = newCommand;
    if (newCommand) {
      // An unfinished Job without workers accepts the command of the next worker to join.
      JobSnapshot job = session.summary();
      session.acceptWork(job.ended() || job.hasLiveWorkers() ? record.newWork() : Provenance.NEXT);
    }
  }

  /**
   * Returns whether the Job's current workers have been compared with what made its earlier
   * results. It waits for their first report unless the Job has no record to compare it with.
   */
  public boolean awaitComparison(RunOwner owner, Duration timeout, StopToken stop) {
    long deadline = System.nanoTime() + timeout.toNanos();
    while (knowsResults
        && !heardFromWorker
        && System.nanoTime() - deadline < 0
        && stop.pause(WAIT_INTERVAL)) {
      read(List.of());
    }
    finish(owner);
    return told || acceptsFirstWorker || (knowsResults && heardFromWorker);
  }

  /**
   * Looks for other work now and then. What earlier workers have left may be out of date until a
   * current one has reported.
   */
  void poll(JobSnapshot job, RunOwner owner) {
    if (!told && System.nanoTime() - nextPollNanos >= 0) {
      nextPollNanos = System.nanoTime() + POLL_INTERVAL.toNanos();
      Provenance record = read(job.workers());
      if (heardFromWorker) {
        tell(record, owner);
      }
    }
  }

  /** Reports other work, unless that has been done. */
  void finish(RunOwner owner) {
    if (!told) {
      tell(read(List.of()), owner);
    }
  }

  private void tell(Provenance record, RunOwner owner) {
    record.notice(session.job().value(), owner.frontEnd()).ifPresent(owner::workerNotice);
    told = record.differs();
  }

  private Provenance read(List<JobSnapshot.RegisteredWorker> registered) {
    if (session.calls().breaks() != breaksWhenRecorded) {
      recordRun();
    }
    Provenance record = session.provenance();
    Optional<Provenance.Work> current =
        record
            .latest()
            .filter(it ->
                !record.latest().equals(earlierWorker)
                    || registered.stream()
                        .anyMatch(worker -> worker.info().id().equals(it.worker())));
    if (heardFromWorker || current.isEmpty()) {
      return record;
    }
    heardFromWorker = true;
    if (acceptsFirstWorker) {
      session.acceptWork(current.get());
    }
    return session.provenance();
  }
}
