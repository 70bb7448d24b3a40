package io.gleaner.coordinator.runner;

import io.gleaner.coordinator.collect.Collector;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.fill.Filler;
import io.gleaner.coordinator.launch.WorkerEnd;
import io.gleaner.coordinator.launch.WorkerListener;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.coordinator.output.OutputPrinter.OutputClosedException;
import io.gleaner.coordinator.output.Results;
import io.gleaner.coordinator.runner.ExcusedDeaths.Outcomes;
import io.gleaner.coordinator.session.JobSession;
import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.JobSummary;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a Job to its end, or until it is asked to stop: looks at it a few times a second, and has a
 * {@link WorkerPool} work on it. Beside that its items are filled and audited, and its results
 * collected and printed, on threads of their own.
 */
public final class JobRunner implements WorkerListener {
  private static final Duration GLANCE = Duration.ofMillis(200);

  private final JobSession session;
  private final StopSignal stop;
  private final BiConsumer<JobSummary, OptionalLong> progress;
  private final Consumer<String> notices;

  /** Not moved by setting the machine's clock: a worker's back-off would last as much longer. */
  private final InstantSource time = steadyClock();

  private final LinkedBlockingQueue<Runnable> events = new LinkedBlockingQueue<>();
  private final ExcusedDeaths excused = new ExcusedDeaths();
  private StopToken pacing = this::awaitEvent;
  private @Nullable WorkerPool pool;
  private Supplier<OptionalLong> inputTotal = OptionalLong::empty;
  private @Nullable Thread filling;
  private volatile boolean filled;
  private volatile List<JobSummary> seen = List.of();
  private @Nullable RuntimeException failure;
  private boolean ready;
  private boolean leaving;

  /**
   * Has not begun. {@code stop} ends the run before the Job's end; {@code progress} hears of every
   * look at the Job, and the total once it is known; {@code notices} hears what workers write to
   * standard error, and why the run stops by itself.
   */
  public JobRunner(
      JobSession session,
      StopSignal stop,
      BiConsumer<JobSummary, OptionalLong> progress,
      Consumer<String> notices) {
    this.session = session;
    this.stop = stop;
    this.progress = progress;
    this.notices = notices;
  }

  /** Has it wait in another way between two looks, as tests want it. */
  public JobRunner pacedBy(StopToken other) {
    pacing = other;
    return this;
  }

  /** The Job as it stood when there was no worker any more, and whether all results were shown. */
  public record End(JobSummary job, boolean shown) {}

  /**
   * Has the Job filled, worked on and collected, until it or the run has ended, and shows the
   * results, which nobody else may use until then. Throws what any of this failed with, once every
   * worker has ended.
   */
  public End run(Filler items, Results results, WorkerPool workers) {
    StopSignal over = new StopSignal();
    Collector collector = new Collector(session, results, this::failed);
    inputTotal = items::total;
    items.whenDeclared(this::ready);
    filling = Background.run("filler", () -> fill(items, over), this::failed);
    collector.start();
    JobSummary end;
    try {
      end = watch(workers);
    } finally {
      over.request();
      collector.stop();
      if (filled) {
        Background.join(filling, Duration.ZERO);
      }
    }
    return new End(end, collector.finish(stop));
  }

  /** The Job as it was seen last, a moment ago; nothing before it was. From any thread. */
  public List<JobSummary> seen() {
    return seen;
  }

  /** The queue is there: workers may start. From any thread. */
  void ready() {
    events.add(() -> ready = true);
  }

  private void fill(Filler items, StopToken over) {
    if (items.fill(true).complete()) {
      filled = true;
      items.audit(over);
    }
  }

  /**
   * Interrupts the filler, whose stop token must already say to stop, and waits for it.
   *
   * @param timeout how long to wait, or zero for no limit
   */
  public void endFiller(Duration timeout) {
    if (filling != null) {
      filling.interrupt();
      Background.join(filling, timeout);
    }
  }

  /** Waits until the filler has noticed its stop token. It may be waiting for its input. */
  void awaitFiller() {
    Background.join(filling, Duration.ZERO);
  }

  /**
   * Has workers work on the Job and nothing else, until there is no worker any more and no need for
   * one, or the run is asked to stop. Returns the Job as it stands then; no crash takes that back.
   */
  public JobSummary watch(WorkerPool workers) {
    pool = workers;
    boolean goOn = true;
    while (true) {
      JobSummary job = look();
      leaving = !goOn || stop.requested() || failure != null;
      if (leaving) {
        workers.dismiss(time.instant());
      } else {
        for (String id : excused.takeUnexplained(job, Outcomes.of(session), time.instant())) {
          workers.countExcused(id, time.instant());
        }
        workers.tick(job, ready, time.instant());
      }
      WorkerPool.Status status = workers.status();
      if (status.failure().isPresent() && !job.ended()) {
        String reason = status.failure().get();
        session.asLeader(token -> new LedgerRequest.Fail(token, reason));
      }
      if (status.atWork() == 0 && (leaving || status.finished())) {
        if (failure != null) {
          throw failure;
        }
        JobSummary end = session.durably(session::summary);
        if (!leaving) {
          // A crash of Redis may have taken back the end that was seen.
          workers.tick(end, ready, time.instant());
        }
        if (leaving || workers.status().finished()) {
          return end;
        }
      }
      goOn = pacing.pause(GLANCE);
    }
  }

  /** The same for a Job that must end: throws {@link StoppedException} if it is to stop before. */
  public JobSummary awaitEnd(WorkerPool workers) {
    JobSummary end = watch(workers);
    if (!end.view().isOver()) {
      throw new StoppedException();
    }
    return end;
  }

  private JobSummary look() {
    JobSummary job = session.summary();
    long deadline = job.spec().activeDeadlineMillis();
    if (deadline != LedgerSpec.UNSET && !job.ended() && job.now() >= job.openedAt() + deadline) {
      // Perhaps nobody has asked the ledger for anything since, and so it has not noticed.
      session.checkDeadline();
    }
    seen = List.of(job);
    OptionalLong total = job.total() >= 0 ? OptionalLong.of(job.total()) : inputTotal.get();
    progress.accept(job, total);
    return job;
  }

  /** Waits until something happens beside the loop, but no longer than that. */
  private boolean awaitEvent(Duration longest) {
    try {
      Runnable event = events.poll(longest.toMillis(), TimeUnit.MILLISECONDS);
      while (event != null) {
        event.run();
        event = events.poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stop.request();
    }
    return !stop.requested();
  }

  @Override
  public void exited(String workerId, int exitCode) {
    events.add(() -> workerEnded(workerId, exitCode));
  }

  @Override
  public void contactLost(String workerId, String reason) {
    events.add(() -> workerLost(workerId, reason));
  }

  /** The worker may still be running its items, so its leases are not revoked. */
  private void workerLost(String id, String reason) {
    WorkerPool workers = Objects.requireNonNull(pool, "events are handled only while watching");
    if (leaving || stop.requested()) {
      workers.dismiss(time.instant());
    } else {
      JobSummary job = look();
      if (!job.ended() && !job.view().suspended()) {
        notices.accept(
            "lost contact with worker %s: %s. Any items that it still holds go to other workers when their leases expire."
                .formatted(id, reason));
      }
    }
    workers.settle(id, new WorkerEnd.ContactLost(), time.instant());
  }

  @Override
  public void line(String workerId, String line) {
    notices.accept(line.startsWith("gleaner: ") ? line.substring("gleaner: ".length()) : line);
  }

  private void workerEnded(String id, int exitCode) {
    WorkerPool workers = Objects.requireNonNull(pool, "events are handled only while watching");
    if (exitCode == 0) {
      workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
      return;
    }
    // Its handlers are dead by now: what it held may go to others at once.
    LedgerReply revoked = session.asLeader(token -> new LedgerRequest.Revoke(token, id));
    WorkerDeath death = WorkerDeath.of(id, exitCode, revoked, session.spec().chunk());
    if (leaving || stop.requested()) {
      workers.dismiss(time.instant());
      workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
      return;
    }
    JobSummary job = look();
    if (!death.isOrderly() && !(job.ended() && exitCode == ExitCode.JOB_FAILED.code())) {
      notices.accept(death.sentence());
    }
    if (death.hasSuspects() && !job.ended()) {
      excused.add(death);
      workers.settle(id, new WorkerEnd.Excused(), time.instant());
      return;
    }
    if (exitCode == ExitCode.STOPPED.code()) {
      // Before its end is counted: a worker that stopped for a suspended Job has not failed.
      workers.tick(job, ready, time.instant());
    }
    workers.settle(id, new WorkerEnd.Exited(exitCode), time.instant());
  }

  /** Something beside the loop has failed: the run cannot go on. From any thread. */
  private void failed(RuntimeException error) {
    if (error instanceof OutputClosedException) {
      if (!stop.requested()) {
        notices.accept("standard output was closed by its reader: stopping.");
      }
      stop.request();
    } else {
      events.add(() -> failure = failure == null ? error : failure);
    }
  }

  /** A clock that goes on evenly from now, however the machine's is set. */
  public static InstantSource steadyClock() {
    Instant began = Instant.now();
    long nanos = System.nanoTime();
    return () -> began.plusNanos(System.nanoTime() - nanos);
  }
}
