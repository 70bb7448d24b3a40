package io.gleaner.worker.setup;

import io.gleaner.config.JobValues;
import io.gleaner.disk.TextDigest;
import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.ByteStreams;
import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.ledger.Provenance;
import io.gleaner.worker.runtime.JobListener;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Adds the work of a separately started worker to its Job's {@link Provenance}, and says so if the
 * Job has other work. The notes precede the commits on each connection, so a result is never more
 * durable than its note.
 */
public final class WorkReporter implements JobListener, Ledger.Hints {

  /** The notes are repeated, because the user may have accepted the results that came before. */
  private static final Duration REPEAT_INTERVAL = Duration.ofSeconds(5);

  private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(2);

  private final WorkerRun run;
  private final ByteStreams streams;
  private final JobValues values;
  private final Notices notices;
  private final CodeReader code;
  private final AtomicBoolean silenced;
  private volatile @Nullable Membership membership;
  private volatile boolean hasSucceeded;
  private volatile CompletableFuture<?> lastReport = CompletableFuture.completedFuture(null);
  private long nextReportNanos = System.nanoTime();

  private record Membership(LedgerSpec spec, Supplier<String> fingerprint, Provenance.Work work) {}

  /** Finds the code that a worker runs, when it joins a Job. */
  @FunctionalInterface
  public interface CodeReader {
    /** Returns what computes the digest of that code, as its files are at each call. */
    Supplier<String> read();
  }

  /** Creates a reporter for a worker that has not joined its Job yet. */
  public WorkReporter(
      WorkerRun run, ByteStreams streams, JobValues values, CodeReader code, Notices notices) {
    this.code = code;
    this.run = run;
    this.streams = streams;
    this.values = values;
    this.notices = notices;
    this.silenced = new AtomicBoolean(values.fillsWith("--new-command"));
  }

  /** The scripts are read only now, because the worker may have waited long for its Job. */
  @Override
  public void joined(String uid, LedgerSpec spec) {
    GleanerException.refuseIf(
        spec.isRenumbered() && run.handling().usesNumber(run.command()),
        "Job %s was updated, so {#} would begin at 1 again for its new items. Use the item itself, or a column with an id."
            .formatted(run.who().job()));
    Supplier<String> fingerprint = code.read();
    Provenance.Work work = workNow(fingerprint);
    membership = new Membership(spec, fingerprint, work);
    report(spec, work);
  }

  @Override
  public void succeeding() {
    hasSucceeded = true;
    if (System.nanoTime() - nextReportNanos >= 0 || lastReport.isCompletedExceptionally()) {
      nextReportNanos = System.nanoTime() + REPEAT_INTERVAL.toNanos();
      repeat();
    }
  }

  @Override
  public void connected() {
    repeat();
  }

  /** A command that is started for each item may have used any script that was edited meanwhile. */
  @Override
  public void leaving() {
    Membership job = membership;
    if (job != null && hasSucceeded && ColumnUse.hasPlaceholders(run.handling())) {
      Provenance.Work now = workNow(job.fingerprint());
      if (!now.equals(job.work())) {
        now.recordSuccess(streams);
        report(job.spec(), now);
      }
    }
    lastReport
        .handle((done, error) -> true)
        .completeOnTimeout(false, LEAVE_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
        .join();
  }

  private Provenance.Work workNow(Supplier<String> fingerprint) {
    return new Provenance.Work(
        fingerprint.get(),
        run.place().host(),
        run.who().id(),
        values.folder().map(TextDigest::of).orElse(""),
        values.variablesDigest(),
        run.handler().isHosted());
  }

  private void repeat() {
    Membership job = membership;
    if (job != null) {
      if (hasSucceeded) {
        job.work().recordSuccess(streams);
      }
      report(job.spec(), job.work());
    }
  }

  private void report(LedgerSpec spec, Provenance.Work work) {
    if (run.handling().usesNumber(run.command())) {
      Provenance.recordUseOfNumbers(streams);
    }
    lastReport =
        work.recordPresence(streams)
            .thenCombine(Provenance.read(streams, spec), (written, record) -> record.seenBy(work))
            .thenCompose(record -> {
              record
                  .notice(run.who().job().value(), values.frontEnd())
                  .filter(notice -> !silenced.getAndSet(true))
                  .ifPresent(notices::say);
              if (record.awaitsNewWork()) {
                return work.recordAcceptance(streams);
              }
              return record.isCompletedBy(work)
                  ? work.recordSuccess(streams)
                  : CompletableFuture.completedFuture(null);
            })
            .toCompletableFuture();
  }
}
