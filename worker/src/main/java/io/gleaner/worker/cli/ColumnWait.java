package io.gleaner.worker.cli;

import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.JobSummary;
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

/**
 * Waits until a Job's columns are known, before the worker joins it. Like a worker that waits for
 * its Job, it outlasts outages, and ends on SIGTERM or when the run is gone.
 */
final class ColumnWait {
  private static final long POLL_MILLIS = 250;

  private final ColumnUse use;
  private final WorkerLog log;
  private final TerminationLog terminationLog;
  private volatile boolean waiting = true;
  private boolean saidWaitingForItem;
  private boolean cutOff;
  private LedgerParameters parameters = LedgerParameters.ofItems("");

  ColumnWait(ColumnUse use, WorkerLog log, TerminationLog terminationLog) {
    this.use = use;
    this.log = log;
    this.terminationLog = terminationLog;
  }

  /** Returns the Job's columns, or empty if the detector finds that the run is gone. */
  Optional<ColumnRecord> await(RedisLedger ledger, Optional<OrphanDetector> detector)
      throws InterruptedException {
    BlockingQueue<String> runGone = new LinkedBlockingQueue<>();
    Optional<Thread> watcher =
        detector.map(it -> DaemonThreads.start("watch-run", () -> watch(ledger, it, runGone)));
    try (ShutdownHook hook = ShutdownHook.add("stop-waiting", this::terminated)) {
      while (true) {
        Optional<ColumnRecord> columns = poll(ledger);
        if (columns.isPresent()) {
          return columns;
        }
        String reason = runGone.poll(POLL_MILLIS, TimeUnit.MILLISECONDS);
        if (reason != null) {
          end(reason + " Stopping.");
          return Optional.empty();
        }
      }
    } finally {
      waiting = false;
      watcher.ifPresent(Thread::interrupt);
    }
  }

  /** Returns true if the last attempt to read the ledger has failed. */
  boolean isCutOff() {
    return cutOff;
  }

  /** Returns the parameters of the Job whose columns {@link #await} has returned. */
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

  private Optional<ColumnRecord> poll(RedisLedger ledger) {
    try {
      Optional<JobSummary> job = ledger.summary();
      if (cutOff) {
        cutOff = false;
        log.connected();
      }
      if (job.isEmpty()) {
        log.waiting();
      }
      return job.flatMap(it -> columnsOf(ledger, it));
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

  private Optional<ColumnRecord> columnsOf(RedisLedger ledger, JobSummary job) {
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
