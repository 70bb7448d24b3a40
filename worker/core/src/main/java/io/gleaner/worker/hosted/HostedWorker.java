package io.gleaner.worker.hosted;

import io.gleaner.config.JobValues;
import io.gleaner.failure.ExitCode;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.notation.JobName;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.settings.HandlerDigest;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.Staying;
import io.gleaner.worker.setup.WorkReporter;
import io.gleaner.worker.setup.WorkerIdentity;
import io.gleaner.worker.setup.WorkerLog;
import io.gleaner.worker.setup.WorkerRun;
import java.io.PrintStream;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what {@code gleaner worker} does, on a thread of the caller's JVM and with the caller's
 * handler. This class is thread-safe.
 */
public final class HostedWorker implements ServingWorker {
  private static final Logger LOG = LoggerFactory.getLogger(HostedWorker.class);

  private final JobName job;
  private final Hosting hosting;
  private final CompletableFuture<ExitCode> ended = new CompletableFuture<>();
  private @Nullable Thread thread;
  private @Nullable ThreadWorker current;
  private boolean closing;

  /** Describes a worker for the Jobs of one name. */
  public HostedWorker(JobName job, Hosting hosting) {
    this.job = job;
    this.hosting = hosting;
  }

  /** Starts the worker's thread, or throws if a server cannot be used. */
  public synchronized void start(boolean stays) {
    newIdentity().connect("check").close();
    if (!hosting.servers().brokerIsRedis()) {
      AmqpConnections.to(hosting.servers().brokerUri()).check();
    }
    Thread started =
        DaemonThreads.supervised(
            this::abort,
            () -> DaemonThreads.named("gleaner-worker-" + job).newThread(() -> work(stays)));
    // Like a server's thread, it keeps a program alive that does nothing else.
    started.setDaemon(false);
    thread = started;
    started.start();
  }

  @Override
  public CompletableFuture<ExitCode> ended() {
    return ended.copy();
  }

  private WorkerIdentity newIdentity() {
    return hosting.identity(job, "");
  }

  private void work(boolean stays) {
    try {
      ended.complete(
          stays ? new Staying(newIdentity(), hosting.notices()).serve(host()) : serveOneJob());
    } catch (InterruptedException e) {
      ended.complete(ExitCode.STOPPED);
    } catch (RuntimeException e) {
      // The waits for servers answer an interrupt with their last error.
      if (Thread.interrupted()) {
        ended.complete(ExitCode.STOPPED);
      } else {
        abort(e);
      }
    }
  }

  /** Ends the worker, because one of its threads has failed. */
  private synchronized void abort(Throwable error) {
    if (ended.completeExceptionally(error)) {
      // A service may never await its worker.
      LOG.error("The worker of Job {} has stopped.", job, error);
      interrupt();
    }
  }

  private Staying.Host host() {
    return new Staying.Host() {
      @Override
      public ExitCode serveOneJob() throws InterruptedException {
        return HostedWorker.this.serveOneJob();
      }

      @Override
      public boolean isStopRequested() {
        synchronized (HostedWorker.this) {
          return closing;
        }
      }
    };
  }

  private ExitCode serveOneJob() throws InterruptedException {
    WorkerRun run = hosting.run(newIdentity(), hosting.handling().concurrency());
    ThreadWorker worker = new ThreadWorker(run);
    if (!setCurrent(worker)) {
      return ExitCode.STOPPED;
    }
    try (PrintStream err = NoticeStream.to(hosting.notices())) {
      return worker.run(
          Staying.endlessWait(hosting.notices()),
          err,
          (ready, ledger) -> addListeners(run, ready, ledger));
    } finally {
      setCurrent(null);
    }
  }

  private void addListeners(WorkerRun run, Worker worker, RedisLedger ledger) {
    WorkerLog log = new WorkerLog(job, run.who().id(), hosting.servers(), hosting.notices());
    WorkReporter reporter =
        new WorkReporter(
            run,
            ledger.streams(),
            new JobValues(Map.of()),
            () -> new HandlerDigest(run.handling(), "")::compute,
            hosting.notices());
    worker.tell(log);
    worker.tell(reporter);
    worker.tell(hosting.listeners().apply(job));
    ledger.subscribe(log);
    ledger.subscribe(reporter);
  }

  /** Returns false if the worker is being closed. */
  private synchronized boolean setCurrent(@Nullable ThreadWorker worker) {
    current = closing ? null : worker;
    return !closing;
  }

  private synchronized void interrupt() {
    if (thread != null) {
      thread.interrupt();
    }
  }

  @Override
  public void close() {
    synchronized (this) {
      if (!closing && (current == null || !current.stop(hosting.handling().drain().toMillis()))) {
        interrupt();
      }
      closing = true;
    }
    hosting.awaitStop(System.nanoTime(), ended, this::interrupt);
    hosting.handler().requireStopped();
  }
}
