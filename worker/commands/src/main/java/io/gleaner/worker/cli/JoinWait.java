package io.gleaner.worker.cli;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LaterRound;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.worker.setup.ColumnUse;
import io.gleaner.worker.setup.WorkerLog;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * Waits for what a worker needs before it joins a Job. Like a worker that waits for its Job, it
 * outlasts outages, and ends on SIGTERM or when the run is gone.
 */
final class JoinWait {
  private static final long POLL_MILLIS = 250;

  private final WorkerLog log;
  private final TerminationLog terminationLog;
  private volatile boolean waiting = true;
  private boolean saidWaitingForItem;
  private String saidOfRound = "";
  private boolean cutOff;
  private LedgerParameters parameters = LedgerParameters.ofItems("");

  JoinWait(WorkerLog log, TerminationLog terminationLog) {
    this.log = log;
    this.terminationLog = terminationLog;
  }

  /** Returns the Job's columns, or empty if the detector finds that the run is gone. */
  Optional<ColumnRecord> awaitColumns(
      RedisLedger ledger, Optional<OrphanDetector> detector, ColumnUse use)
      throws InterruptedException {
    return await(
        ledger,
        detector,
        job -> {
          if (job.isEmpty()) {
            log.waiting();
          }
          return job.flatMap(it -> columnsOf(ledger, it, use));
        });
  }

  /**
   * Waits while the Job has ended but a later round of messages is open. Returns an exit code if
   * the worker must end instead of joining.
   */
  Optional<ExitCode> awaitRound(RedisLedger ledger, Optional<OrphanDetector> detector)
      throws InterruptedException {
    Optional<Boolean> cancelled =
        await(
            ledger,
            detector,
            job ->
                job.filter(LaterRound::mayFollow)
                    .map(it -> isRoundCancelled(ledger, it))
                    .orElse(Optional.of(false)));
    if (cancelled.isEmpty()) {
      return Optional.of(codeWithoutRun());
    }
    if (!cancelled.get()) {
      return Optional.empty();
    }
    end("The Job has failed: " + JobView.CANCELLED + ".");
    return Optional.of(ExitCode.JOB_FAILED);
  }

  /** Returns empty while a round is open, and false if there is none. */
  private Optional<Boolean> isRoundCancelled(RedisLedger ledger, JobSnapshot job) {
    LaterRound round =
        LaterRound.read(ledger.streams(), job).toCompletableFuture().join().orElse(null);
    if (round == null || round.cancelled()) {
      return Optional.of(round != null);
    }
    String sentence =
        (round.isBeingTaken(job)
                ? "Waiting until round %s of Job %s has taken its messages."
                : "Waiting for round %s of Job %s, which was interrupted. Repeat its run or fill with --from-queue.")
            .formatted(round.number(), job.job());
    if (!sentence.equals(saidOfRound)) {
      saidOfRound = sentence;
      log.say(sentence);
    }
    return Optional.empty();
  }

  /** Returns the first answer to a question about the Job, or empty if the run is gone. */
  private <T> Optional<T> await(
      RedisLedger ledger,
      Optional<OrphanDetector> detector,
      Function<Optional<JobSnapshot>, Optional<T>> question)
      throws InterruptedException {
    BlockingQueue<String> runGone = new LinkedBlockingQueue<>();
    Optional<Thread> watcher = Optional.empty();
    try (ShutdownHook hook = ShutdownHook.add("stop-waiting", this::terminated)) {
      Optional<T> answer = poll(ledger, question);
      if (answer.isEmpty()) {
        watcher =
            detector.map(it -> DaemonThreads.start("watch-run", () -> watch(ledger, it, runGone)));
      }
      while (answer.isEmpty()) {
        String reason = runGone.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (reason != null) {
          end(reason + " Stopping.");
          return Optional.empty();
        }
        answer = poll(ledger, question);
      }
      return answer;
    } finally {
      waiting = false;
      watcher.ifPresent(Thread::interrupt);
    }
  }

  /** Returns the exit code after a wait that has ended because the run is gone. */
  ExitCode codeWithoutRun() {
    return cutOff ? ExitCode.ERROR : ExitCode.STOPPED;
  }

  /** Returns the parameters of the Job whose columns {@link #awaitColumns} has returned. */
  LedgerParameters parameters() {
    return parameters;
  }

  private static void watch(
      RedisLedger ledger, OrphanDetector detector, BlockingQueue<String> runGone) {
    try {
      runGone.add(detector.awaitEnd(ledger, () -> Duration.ZERO, away -> {}));
    } catch (InterruptedException e) {
      // The wait is over.
    }
  }

  private <T> Optional<T> poll(
      RedisLedger ledger, Function<Optional<JobSnapshot>, Optional<T>> question) {
    try {
      Optional<JobSnapshot> job = ledger.summary();
      if (cutOff) {
        cutOff = false;
        log.connected();
      }
      return question.apply(job);
    } catch (GleanerException | CompletionException e) {
      GleanerException known = GleanerException.behind(e, GleanerException.class);
      if (known == null || known.kind() != ErrorKind.TRANSIENT) {
        throw known == null ? e : known;
      }
      if (!cutOff) {
        cutOff = true;
        String why = String.valueOf(known.getMessage());
        log.say(why);
        log.disconnected(why);
      }
      return Optional.empty();
    }
  }

  private Optional<ColumnRecord> columnsOf(RedisLedger ledger, JobSnapshot job, ColumnUse use) {
    parameters = LedgerParameters.of(job.spec());
    Optional<ColumnRecord> stored =
        ColumnRecord.read(ledger.streams()).toCompletableFuture().join();
    if (stored.isEmpty() && (job.mark() > 0 || job.ended())) {
      // A filler that keeps a record stores it before any mark.
      if (job.spec().isTable() && !use.settings().columns()) {
        log.say(
            "The Job was filled from a table, but its columns are not recorded. Add --columns if the command names one.");
      }
      return Optional.of(ColumnRecord.NONE);
    }
    if (stored.isPresent() && !use.needsFirstItem(stored.get().kind(), parameters)) {
      return Optional.of(ColumnRecord.NONE);
    }
    if (!saidWaitingForItem
        && stored.filter(it -> it.awaitsFirstItem() && !job.ended()).isPresent()) {
      saidWaitingForItem = true;
      log.say(
          "Waiting for the first item of Job %s, which shows its columns.".formatted(job.job()));
    }
    return stored.filter(it -> !it.awaitsFirstItem() || job.ended());
  }

  private void terminated() {
    if (waiting) {
      end("Stopped before joining the Job.");
      Runtime.getRuntime().halt(ExitCode.STOPPED.code());
    }
  }

  private void end(String sentence) {
    log.ended(sentence);
    terminationLog.write(sentence);
  }
}
