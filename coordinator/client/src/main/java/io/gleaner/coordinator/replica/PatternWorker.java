package io.gleaner.coordinator.replica;

import io.gleaner.coordinator.standstill.Cause;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.submitted.JobPattern;
import io.gleaner.coordinator.submitted.JobWatcher;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.submitted.Upkeep;
import io.gleaner.failure.ExitCode;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.RestartedTask;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.WorkerInfo;
import io.gleaner.worker.hosted.Hosting;
import io.gleaner.worker.hosted.JobLine;
import io.gleaner.worker.hosted.ServingWorker;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker that serves every submitted Job whose name matches a pattern, until it is closed. A
 * {@link JobWatcher} finds the Jobs, a {@link JobLine} runs their items, and an {@link Upkeep} does
 * what a coordinator would. Their threads start again after any error. This class is thread-safe.
 */
public final class PatternWorker implements ServingWorker {
  private static final Logger LOG = LoggerFactory.getLogger(PatternWorker.class);

  private final JobPattern pattern;
  private final Hosting hosting;
  private final JobLine line;
  private final Upkeep upkeep;
  private final JobWatcher watcher;
  private final Upkeep.Listener listener;
  private volatile Map<String, StandstillReport> blocked = Map.of();
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<ExitCode> ended = new CompletableFuture<>();

  /** Describes a worker without starting it. */
  public PatternWorker(
      SharedServers servers, JobPattern pattern, Hosting hosting, Upkeep.Listener listener) {
    this.pattern = pattern;
    this.hosting = hosting;
    this.listener = listener;
    this.line = new JobLine(hosting, this::turnHasEnded);
    this.upkeep = new Upkeep(servers, listener, hosting.handling().concurrency());
    this.watcher = new JobWatcher(servers, pattern, new LineSlots(line), upkeep);
  }

  /** Starts the worker's threads, without waiting for the servers. */
  public void start() {
    line.start();
    watcher.start();
    Thread thread =
        DaemonThreads.named("gleaner-worker-" + pattern).newThread(new RestartedTask(this::run));
    // Like a server's thread, it keeps a program alive that does nothing else.
    thread.setDaemon(false);
    thread.start();
  }

  private void turnHasEnded(String uid) {
    watcher.lookAgain(uid);
  }

  private void run() {
    try {
      while (!closing.await(1, TimeUnit.SECONDS)) {
        reportBlockedHandlers();
      }
      watcher.stop();
      upkeep.stop();
      line.stop();
      try {
        upkeep.awaitStop(hosting.handling().drain(), hosting.handling().grace());
      } finally {
        line.awaitStop();
      }
      ended.complete(ExitCode.STOPPED);
    } catch (InterruptedException e) {
      throw new IllegalStateException("this private thread must never be interrupted", e);
    }
  }

  /** The worker knows these without the ledger, so also for a Job that has been deleted. */
  private void reportBlockedHandlers() {
    Map<String, StandstillReport> known = standstills();
    Map<String, StandstillReport> found = new HashMap<>();
    line.blocked().forEach((job, attempt) -> found.put(job, blockedBy(job, attempt)));
    blocked = found;
    found.forEach((job, standstill) -> {
      StandstillReport before = known.get(job);
      if (before == null || before.cause() != standstill.cause()) {
        LOG.warn("Job {} stands still: {}", job, standstill.message());
        listener.stoodStill(job, standstill);
      }
    });
  }

  private static StandstillReport blockedBy(String job, String attempt) {
    return new StandstillReport(
        Cause.WORKER_ERROR,
        "a handler of job %s keeps its slot, and the Job from ending, until it returns or this replica is restarted: %s"
            .formatted(job, WorkerInfo.errorText(attempt)));
  }

  @Override
  public CompletableFuture<ExitCode> ended() {
    return ended.copy();
  }

  /** Returns whether the worker has been told to stop. */
  public boolean isClosing() {
    return closing.getCount() == 0;
  }

  /** Returns why the worker cannot take new Jobs, or an empty text if it can. */
  public String problem() {
    Throwable failure = Optional.ofNullable(line.failure()).orElseGet(watcher::failure);
    return failure == null
        ? watcher.problem()
        : "A thread of the worker has failed with %s, and starts again."
            .formatted(failure.getClass().getName());
  }

  /** Returns the names of the Jobs that are in their turn. */
  public List<String> served() {
    return line.served();
  }

  /** Returns the Jobs that stand still, by name. */
  public SortedMap<String, StandstillReport> standstills() {
    SortedMap<String, StandstillReport> all = new TreeMap<>(watcher.standstills());
    all.putAll(blocked);
    return all;
  }

  /** Begins to close the worker, and returns at once. */
  public void beginClosing() {
    closing.countDown();
  }

  @Override
  public void close() {
    beginClosing();
    ended.join();
    hosting.handler().requireStopped();
  }

  private record LineSlots(JobLine line) implements JobWatcher.Slots {
    @Override
    public void offer(JobSnapshot job, boolean isReachable) {
      line.offer(job, isReachable);
    }

    @Override
    public void withdraw(String uid) {
      line.withdraw(uid);
    }

    @Override
    public boolean isServed(String uid) {
      return line.isServed(uid);
    }

    @Override
    public boolean isWaiting(String uid) {
      return line.isWaiting(uid);
    }

    @Override
    public boolean isStalled(String uid) {
      return line.isStalled(uid);
    }
  }
}
