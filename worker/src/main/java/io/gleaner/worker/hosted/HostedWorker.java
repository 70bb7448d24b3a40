package io.gleaner.worker.hosted;

import io.gleaner.config.JobValues;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.notation.JobName;
import io.gleaner.process.ThisHost;
import io.gleaner.queue.amqp.AmqpConnections;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.Staying;
import io.gleaner.worker.setup.WorkReporter;
import io.gleaner.worker.setup.WorkerIdentity;
import io.gleaner.worker.setup.WorkerLog;
import io.gleaner.worker.setup.WorkerPlace;
import io.gleaner.worker.setup.WorkerRun;
import io.gleaner.worker.state.WorkerSettings;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Does what {@code gleaner worker} does, on a thread of the caller's JVM and with the caller's
 * handler. This class is thread-safe.
 */
public final class HostedWorker implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HostedWorker.class);

  /** The time for returning items to the ledger, after the last handler has ended. */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

  private static final Duration INTERRUPT_TIMEOUT = Duration.ofSeconds(15);

  private final JobName job;
  private final Endpoints servers;
  private final HandlerSettings handling;
  private final HostedHandler handler;
  private final Notices notices;
  private final CompletableFuture<ExitCode> ended = new CompletableFuture<>();
  private @Nullable Thread thread;
  private @Nullable ThreadWorker current;
  private boolean closing;

  /** Describes a worker whose settings include those of {@link HostedHandler#addTo}. */
  public HostedWorker(
      JobName job,
      Endpoints servers,
      HandlerSettings handling,
      HostedHandler handler,
      Notices notices) {
    this.job = job;
    this.servers = servers;
    this.handling = handling;
    this.handler = handler;
    this.notices = notices;
  }

  /** Starts the worker's thread, or throws if a server cannot be used. */
  public synchronized void start(boolean stays) {
    newIdentity().connect("check").close();
    if (!servers.brokerIsRedis()) {
      AmqpConnections unused = AmqpConnections.to(servers.brokerUri()).check();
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

  /** Returns the worker's exit code, or its error, once it has closed everything. */
  public CompletableFuture<ExitCode> ended() {
    return ended.copy();
  }

  private WorkerIdentity newIdentity() {
    return new WorkerIdentity(job, "", WorkerIdentity.randomId(), servers);
  }

  private void work(boolean stays) {
    try {
      ended.complete(stays ? new Staying(newIdentity(), notices).serve(host()) : serveOneJob());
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
    WorkerRun run =
        new WorkerRun(
            newIdentity(),
            new WorkerPlace(
                ThisHost.name(), 1, /* launched= */ false, null, null, /* suspendable= */ false),
            handling,
            List.of(),
            handler.choice(handling),
            WorkerSettings.UNLIMITED,
            WorkerSettings.DEFAULT_BATCH_MILLIS);
    ThreadWorker worker = new ThreadWorker(run);
    if (!setCurrent(worker)) {
      return ExitCode.STOPPED;
    }
    try (PrintStream err = new PrintStream(new Lines(), true, StandardCharsets.UTF_8)) {
      return worker.run(
          Staying.endlessWait(notices), err, (ready, ledger) -> addListeners(run, ready, ledger));
    } finally {
      boolean unused = setCurrent(null);
    }
  }

  private void addListeners(WorkerRun run, Worker worker, RedisLedger ledger) {
    WorkerLog log = new WorkerLog(job, run.who().id(), servers, notices::say);
    WorkReporter reporter =
        new WorkReporter(run, ledger.streams(), new JobValues(Map.of()), notices);
    worker.tell(log);
    worker.tell(reporter);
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

  /**
   * Stops the worker as SIGTERM does, and waits for it. Throws if a thread of the handler is still
   * running after the drain and the grace period.
   */
  @Override
  public void close() {
    synchronized (this) {
      if (!closing && (current == null || !current.stop(handling.drain().toMillis()))) {
        interrupt();
      }
      closing = true;
    }
    if (!endsWithin(handling.maxStopTime().plus(RELEASE_TIMEOUT))) {
      interrupt();
      boolean unused = endsWithin(INTERRUPT_TIMEOUT);
    }
    handler.requireStopped();
  }

  private boolean endsWithin(Duration limit) {
    return ended
        .handle((code, error) -> true)
        .completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS)
        .join();
  }

  /** Turns what the worker prints into notices. */
  private final class Lines extends ByteArrayOutputStream {
    @Override
    public synchronized void flush() {
      String text = toString(StandardCharsets.UTF_8);
      if (text.endsWith("\n")) {
        reset();
        notices.say(text.stripTrailing());
      }
    }
  }
}
