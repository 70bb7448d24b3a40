package io.gleaner.coordinator.inprocess;

import io.gleaner.coordinator.standstill.Standstill;
import io.gleaner.coordinator.submitted.JobPattern;
import io.gleaner.coordinator.submitted.JobWatcher;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.submitted.Upkeep;
import io.gleaner.failure.ExitCode;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.JobSummary;
import io.gleaner.worker.hosted.Hosting;
import io.gleaner.worker.hosted.JobLine;
import io.gleaner.worker.hosted.ServingWorker;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A worker that serves every submitted Job whose name matches a pattern, until it is closed. A
 * {@link JobWatcher} finds the Jobs, a {@link JobLine} runs their items, and an {@link Upkeep} does
 * what a coordinator would. This class is thread-safe.
 */
public final class PatternWorker implements ServingWorker {
  private static final Logger LOG = LoggerFactory.getLogger(PatternWorker.class);

  private final JobPattern pattern;
  private final Hosting hosting;
  private final JobLine line;
  private final Upkeep upkeep;
  private final JobWatcher watcher;
  private final CountDownLatch closing = new CountDownLatch(1);
  private final CompletableFuture<ExitCode> ended = new CompletableFuture<>();

  /** Describes a worker without starting it. */
  public PatternWorker(
      SharedServers servers, JobPattern pattern, Hosting hosting, Upkeep.Listener listener) {
    this.pattern = pattern;
    this.hosting = hosting;
    this.line = new JobLine(hosting, this::turnHasEnded);
    this.upkeep = new Upkeep(servers, listener, hosting.handling().concurrency());
    this.watcher = new JobWatcher(servers, pattern, new LineSlots(line), upkeep);
  }

  /** Starts the worker's threads, without waiting for the servers. */
  public void start() {
    Thread thread =
        DaemonThreads.supervised(
            this::abort,
            () -> {
              line.start();
              watcher.start();
              return DaemonThreads.named("gleaner-worker-" + pattern)
                  .newThread(this::stopOnRequest);
            });
    // Like a server's thread, it keeps a program alive that does nothing else.
    thread.setDaemon(false);
    thread.start();
  }

  private void turnHasEnded(String uid) {
    watcher.lookAgain(uid);
  }

  /** Ends the worker, because one of its threads has failed. */
  private void abort(Throwable error) {
    if (ended.completeExceptionally(error)) {
      LOG.error("The worker for {} has stopped.", pattern, error);
      closing.countDown();
    }
  }

  private void stopOnRequest() {
    try {
      closing.await();
      watcher.stop();
      upkeep.stop();
      line.stop();
      Duration drain = hosting.handling().drain();
      try {
        upkeep.awaitStop(drain, hosting.handling().grace());
      } finally {
        line.awaitStop();
      }
      ended.complete(ExitCode.STOPPED);
    } catch (InterruptedException e) {
      throw new IllegalStateException("this private thread must never be interrupted", e);
    }
  }

  @Override
  public CompletableFuture<ExitCode> ended() {
    return ended.copy();
  }

  /** Returns whether the worker has been told to stop, or has failed. */
  public boolean isClosing() {
    return closing.getCount() == 0;
  }

  /** Returns why the worker cannot use a server, or an empty text if it can use both. */
  public String problem() {
    return watcher.problem();
  }

  /** Returns the names of the Jobs that are in their turn. */
  public List<String> served() {
    return line.served();
  }

  /** Returns the Jobs that stand still, by name. */
  public SortedMap<String, Standstill> standstills() {
    return watcher.standstills();
  }

  /** Begins to close the worker, and returns at once. */
  public void beginClosing() {
    closing.countDown();
  }

  @Override
  public void close() {
    beginClosing();
    var _ = ended.handle((code, error) -> true).join();
    hosting.handler().requireStopped();
  }

  private record LineSlots(JobLine line) implements JobWatcher.Slots {
    @Override
    public void offer(JobSummary job) {
      line.offer(job);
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
