package io.gleaner.api;

import io.gleaner.coordinator.inprocess.PatternWorker;
import io.gleaner.coordinator.submitted.BoundedCalls;
import io.gleaner.coordinator.submitted.JobPattern;
import io.gleaner.coordinator.submitted.ServerProbe;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Submits, finds and works on Jobs that live wholly on RabbitMQ and Redis. It is meant for a
 * service whose replicas come and go, and keep no disk. Create one with {@link Gleaner#connect()},
 * and share it: it is thread-safe, and its calls share their connections.
 *
 * <pre>{@code
 * gleaner.worker("export-*").concurrency(16).handler(export).onEnd(this::mail).start();
 * gleaner.job("export-17").items(ids).submit();
 * }</pre>
 *
 * <p>Every call of a client and of its Jobs, except {@link Job#await()} and {@link #checkServers},
 * throws a {@link ServersUnavailableException} if a server that it needs stays away for 30 seconds.
 * If its thread is interrupted, it throws a {@link JobException} and leaves the interrupt status
 * set. Once the client is closed, it throws an {@link IllegalStateException}.
 */
public final class GleanerClient implements AutoCloseable {
  private final SharedServers servers;
  private final BoundedCalls calls;
  private final ServerProbe brokerProbe;
  private final ServerProbe ledgerProbe;
  private final List<PatternWorker> workers = new ArrayList<>();
  private boolean closing;
  private volatile boolean closed;

  GleanerClient(Endpoints endpoints) {
    this(endpoints, BoundedCalls.PATIENCE);
  }

  GleanerClient(Endpoints endpoints, Duration patience) {
    this.servers =
        JobException.translating(
            () -> Checked.argument(() -> new SharedServers(endpoints, "client")));
    this.calls = new BoundedCalls(patience);
    this.ledgerProbe = new ServerProbe("Redis", servers::checkLedger);
    this.brokerProbe =
        endpoints.brokerIsRedis() ? ledgerProbe : new ServerProbe("RabbitMQ", servers::checkBroker);
  }

  /**
   * Begins to describe a Job on this client's servers, which {@link JobBuilder#submit} creates.
   *
   * @param name 1 to 63 lower-case letters, digits and hyphens
   * @return a builder with all settings at their defaults
   * @throws IllegalArgumentException if the name is not valid
   */
  public JobBuilder job(String name) {
    return new JobBuilder(Checked.argument(() -> new JobName(name)), this);
  }

  /**
   * Begins to describe a worker that serves every submitted Job whose name matches, until it is
   * closed.
   *
   * @param pattern a Job's name, or the beginning of names followed by {@code *}
   * @return a builder with all settings at their defaults
   * @throws IllegalArgumentException if the pattern is not valid
   */
  public WorkerBuilder worker(String pattern) {
    return new WorkerBuilder(Checked.argument(() -> new JobPattern(pattern)), this);
  }

  /**
   * Finds the Job that has a name now. A Job whose submission is still under way, or that is being
   * deleted, is not found.
   *
   * @param name the name of a Job of any kind
   * @return a handle that needs no closing, collects no results, and never acts on a later Job of
   *     the same name
   * @throws IllegalArgumentException if the name is not valid
   */
  public Optional<Job> find(String name) {
    JobName job = Checked.argument(() -> new JobName(name));
    return call(call -> call.retry().insist(() -> servers.read(job.value())))
        .filter(SharedServers::isVisible)
        .map(found -> new ClientJob(this, found, /* created= */ false, /* ownsClient= */ false));
  }

  /**
   * Lists the submitted Jobs whose names match. It reads each of them, so give a limit if there may
   * be thousands.
   *
   * @param pattern a Job's name, or the beginning of names followed by {@code *}
   * @return their summaries, the newest first
   * @throws IllegalArgumentException if the pattern is not valid
   */
  public List<JobSummary> jobs(String pattern) {
    return jobs(pattern, Integer.MAX_VALUE);
  }

  /**
   * Lists the newest of the submitted Jobs whose names match.
   *
   * @param pattern a Job's name, or the beginning of names followed by {@code *}
   * @param limit the maximum number of Jobs
   * @return their summaries, the newest first
   * @throws IllegalArgumentException if the pattern is not valid, or the limit is negative
   */
  public List<JobSummary> jobs(String pattern, int limit) {
    JobPattern names = Checked.argument(() -> new JobPattern(pattern));
    if (limit < 0) {
      throw new IllegalArgumentException("The limit must not be negative, but is " + limit + ".");
    }
    return call(call -> servers.list(names, limit, call.retry(), call::progressed)).stream()
        .map(JobSummary::new)
        .toList();
  }

  /**
   * Checks whether this client can use its servers, for example for a health check. It returns
   * within three seconds, and does not throw if a server is away.
   *
   * @return the state of the broker, and then that of the ledger
   */
  public List<ServerState> checkServers() {
    if (closed) {
      throw closedError();
    }
    CompletableFuture<String> broker = brokerProbe.problem();
    CompletableFuture<String> ledger = ledgerProbe.problem();
    return List.of(
        new ServerState("broker", servers.endpoints().brokerUri(), broker.join()),
        new ServerState("ledger", servers.endpoints().ledgerUri(), ledger.join()));
  }

  /**
   * Closes the workers that this client has started, as {@link RunningWorker#close} does, and then
   * its connections. The Jobs stay on the servers. Closing twice does nothing.
   *
   * @throws JobException if a thread of a handler is still running after its grace period
   */
  @Override
  public void close() {
    List<PatternWorker> started;
    synchronized (this) {
      if (closing) {
        return;
      }
      closing = true;
      started = List.copyOf(workers);
    }
    started.forEach(PatternWorker::beginClosing);
    JobException failure = null;
    for (PatternWorker worker : started) {
      failure = closeWorker(worker, failure);
    }
    // Handlers and callbacks may use the client until they have ended.
    closed = true;
    try (servers) {
      calls.close();
    }
    if (failure != null) {
      throw failure;
    }
  }

  private static @Nullable JobException closeWorker(
      PatternWorker worker, @Nullable JobException earlier) {
    try {
      JobException.translating(worker::close);
      return earlier;
    } catch (JobException e) {
      return earlier == null ? e : earlier;
    }
  }

  /** Starts a worker, which is closed with this client. */
  synchronized void start(PatternWorker worker) {
    if (closing) {
      throw closedError();
    }
    workers.removeIf(it -> it.ended().isDone());
    workers.add(worker);
    worker.start();
  }

  SharedServers servers() {
    return servers;
  }

  boolean isClosed() {
    return closed;
  }

  static IllegalStateException closedError() {
    return new IllegalStateException("The Gleaner client is closed.");
  }

  /** Runs work that uses the servers, and translates its errors as this class documents. */
  <T> T call(Function<BoundedCalls.Call, T> work) {
    try {
      return calls.run(work);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new JobException(
          "The thread was interrupted. The call may or may not have taken effect.", e);
    } catch (GleanerException e) {
      JobException error = JobException.of(e);
      throw e.kind() == ErrorKind.TRANSIENT
          ? new ServersUnavailableException(String.valueOf(error.getMessage()), e)
          : error;
    } catch (LinkageError e) {
      throw JobException.of(e);
    }
  }
}
