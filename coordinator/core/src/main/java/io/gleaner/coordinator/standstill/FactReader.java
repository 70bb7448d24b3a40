package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.coordinator.standstill.Facts.Idle;
import io.gleaner.coordinator.standstill.Facts.Probe;
import io.gleaner.coordinator.standstill.Facts.Waits;
import io.gleaner.failure.FrontEnd;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.BlockedFiller;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.PlaceInLine;
import io.gleaner.ledger.StartReading.Starts;
import io.gleaner.ledger.WaitingOutputs;
import io.gleaner.ledger.WaitingWorker;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.ledger.WriteConditions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Reads the {@link Facts} of a Job from its servers. It asks only for what the facts so far leave
 * open, and never repeats a request. Thread-safe.
 *
 * @param queue looks at the Job's queue
 * @param howToResume returns a sentence, with a leading space, on how to start the run of a Job
 *     without workers again; or an empty text if the Job has a run now, or never had one
 */
public record FactReader(
    LedgerCalls ledger,
    Supplier<QueueState> queue,
    Function<JobSnapshot, String> howToResume,
    FrontEnd frontEnd) {
  private static final Duration SECOND_LOOK_AFTER = Duration.ofSeconds(1);

  /** A worker repeats a refused request after at most two seconds. */
  private static final Duration REFUSALS_REPEAT_WITHIN = Duration.ofMillis(2_500);

  /** A Redis with more free memory than this is taken to have room for any request. */
  private static final long LARGEST_REQUEST_BYTES = 64L << 20;

  /** Creates a reader whose advice is for the user who gets the ledger's notices. */
  public FactReader(
      LedgerCalls ledger, Supplier<QueueState> queue, Function<JobSnapshot, String> howToResume) {
    this(ledger, queue, howToResume, ledger.retry().notices().frontEnd());
  }

  /** Returns why the Job stands still now, for a caller that has not been watching it. */
  public Optional<StandstillReport> diagnose(JobSnapshot job) {
    try {
      Optional<StandstillReport> found = lookAt(job);
      Cause cause = found.map(StandstillReport::cause).orElse(null);
      if (cause == Cause.UNKNOWN || cause == Cause.ITEMS_MISSING) {
        // The look may have fallen between the end of a long item and the start of the next.
        new StopSignal().goOnOrThrow(SECOND_LOOK_AFTER);
        return summary().flatMap(this::lookAt);
      }
      return found;
    } catch (GleanerException e) {
      return Optional.of(unreachable(e));
    }
  }

  private Optional<StandstillReport> lookAt(JobSnapshot job) {
    boolean needsProbe = !job.ended() && !job.view().suspended();
    Probe probe = needsProbe ? probe(job, Optional.empty()) : Probe.NONE;
    if (!mayRefuseWrites(probe.server())) {
      return lookAt(job, probe);
    }
    new StopSignal().goOnOrThrow(REFUSALS_REPEAT_WITHIN);
    return summary()
        .flatMap(later -> {
          boolean hasMoved = later.done() != job.done() || later.failed() != job.failed();
          return lookAt(
              later, probe(later, hasMoved ? Optional.empty() : Optional.of(probe.server())));
        });
  }

  /** Returns whether only a second look can tell if Redis is still refusing writes. */
  private static boolean mayRefuseWrites(WriteConditions server) {
    return server.refusedForMemory() > 0
        && server.maxBytes() > 0
        && !server.isOverMemoryLimit()
        && server.maxBytes() - server.usedBytes() < LARGEST_REQUEST_BYTES;
  }

  /** Diagnoses the Job from its summary, its reports of waits, and these further facts. */
  Optional<StandstillReport> lookAt(JobSnapshot job, Probe probe) {
    Optional<LaterRound> round =
        LaterRound.mayFollow(job) ? streams(it -> LaterRound.read(it, job)) : Optional.empty();
    if (round.isPresent()) {
      return Diagnosis.of(job, round.get());
    }
    Waits waits = Waits.NONE;
    boolean isPaused = job.pausedMillis() > 0 || Diagnosis.isBetweenPauses(job);
    if (isPaused || job.soloWaiters().count() > 0) {
      waits = latest(PauseReport.parse(pauseReports(0)), Waits.NONE);
      waits = isPaused ? waits : waits.withoutPause();
    }
    return Diagnosis.of(facts(job, OptionalLong.empty(), waits, probe), frontEnd);
  }

  /** Completes the facts with the positions of the Job's items, if advice may name one. */
  Facts facts(JobSnapshot job, OptionalLong unchangedMillis, Waits waits, Probe probe) {
    boolean mayNameItem =
        waits.pause().isPresent() || job.soloWaiters().count() > 0 || probe.idle().isPresent();
    return mayNameItem && JobParameters.takesMessages(job.spec())
        ? new Facts(
            job, unchangedMillis, waits, probe, streams(it -> MessagePositions.read(it, job)))
        : new Facts(job, unchangedMillis, waits, probe);
  }

  static StandstillReport unreachable(GleanerException error) {
    return new StandstillReport(
        Cause.LEDGER_UNREACHABLE,
        "the Job cannot continue without its ledger: " + error.getMessage());
  }

  Optional<JobSnapshot> summary() {
    return ledger.reading().summary();
  }

  ByteStreams.Slice pauseReports(long from) {
    return streams(it -> PauseReport.read(it, from));
  }

  /** Returns the latest report of each kind, given the earlier ones. */
  static Waits latest(List<PauseReport> reports, Waits earlier) {
    Waits waits = earlier;
    for (PauseReport report : reports) {
      waits =
          report.solo()
              ? new Waits(waits.pause(), Optional.of(report))
              : new Waits(Optional.of(report), waits.solo());
    }
    return waits;
  }

  /**
   * Reads the facts that a summary lacks. It checks Redis even if heartbeats show running items,
   * because an item whose outcome Redis refuses counts as running.
   *
   * @param earlier the state of Redis at an earlier look, if no item has ended since
   */
  Probe probe(JobSnapshot job, Optional<WriteConditions> earlier) {
    boolean isRunning = Diagnosis.isRunning(job);
    WriteConditions server = ledger.askOnce(Ledger::serverState);
    boolean refusesWrites = earlier.filter(server::hasRefusedWritesSince).isPresent();
    boolean outputWaits =
        job.leader().isEmpty() && job.leased() > 0 && streams(WaitingOutputs::exist);
    Probe known = new Probe(server, refusesWrites, outputWaits, Optional.empty());
    if (isRunning
        || Diagnosis.of(new Facts(job, OptionalLong.empty(), Waits.NONE, known)).isPresent()) {
      return known;
    }
    Starts starts = ledger.startReading().starts();
    return Diagnosis.mayBeRunning(job, starts)
        ? known
        : new Probe(server, refusesWrites, outputWaits, Optional.of(idle(job, starts)));
  }

  private Idle idle(JobSnapshot job, Starts starts) {
    boolean lacksWorkers = job.responsiveWorkers().isEmpty();
    boolean isDelayed = job.now() < starts.delayedUntil();
    // Workers set aside the items that are too large for them, so they are not idle then.
    boolean holdItems =
        job.responsiveWorkers().stream().anyMatch(it -> !it.info().state().equals(WorkerInfo.IDLE));
    return new Idle(
        starts,
        isDelayed || job.unfinished() == 0 ? new QueueState.NotRead() : queue.get(),
        holdItems && !isDelayed ? ledger.startReading().backlog(job.uid()) : Backlog.EMPTY,
        !job.leader().isEmpty() && streams(it -> BlockedFiller.read(it, job)),
        lacksWorkers && job.submission().isPresent() && streams(it -> PlaceInLine.isKept(it, job)),
        lacksWorkers ? streams(it -> WaitingWorker.read(it, job.now())) : Optional.empty(),
        lacksWorkers ? lastToGiveUp() : Optional.empty(),
        lacksWorkers ? howToGetWorkers(job) : "");
  }

  private String howToGetWorkers(JobSnapshot job) {
    return Explanations.howToGetWorkers(job, howToResume.apply(job), frontEnd);
  }

  private Optional<WorkerReport> lastToGiveUp() {
    return WorkerReport.parse(streams(it -> WorkerReport.read(it, 0))).stream()
        .filter(report -> report.kind() == WorkerReport.Kind.MISCONFIGURED)
        .reduce((first, second) -> second);
  }

  private <T> T streams(Function<ByteStreams, CompletionStage<T>> call) {
    return ledger.askOnce(it -> call.apply(it.streams()));
  }
}
