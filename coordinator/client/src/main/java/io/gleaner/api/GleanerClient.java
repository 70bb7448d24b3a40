package io.gleaner.api;

import io.gleaner.coordinator.replica.PatternWorker;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.standstill.StandstillReport;
import io.gleaner.coordinator.submitted.BoundedCalls;
import io.gleaner.coordinator.submitted.JobPattern;
import io.gleaner.coordinator.submitted.KnownJob;
import io.gleaner.coordinator.submitted.Order;
import io.gleaner.coordinator.submitted.ServerProbe;
import io.gleaner.coordinator.submitted.SharedServers;
import io.gleaner.coordinator.submitted.Submitter;
import io.gleaner.coordinator.submitted.UnservedJobs;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ErrorKind;
import io.gleaner.failure.GleanerException;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.jvm.SpareThreads;
import io.gleaner.ledger.redis.JobIndex;
import io.gleaner.notation.JobName;
import io.gleaner.worker.hosted.Hosting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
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
  private final SpareThreads threads = new SpareThreads();
  private final SharedServers servers;
  private final Json json;
  private final BoundedCalls calls;
  private final ServerProbe brokerProbe;
  private final ServerProbe ledgerProbe;
  private final UnservedJobs unserved;
  private final List<Started> workers = new ArrayList<>();
  private final List<Consumer<String>> submitChecks = new CopyOnWriteArrayList<>();

  /** Whether the latest worker that was described for each pattern has an {@code onEnd}. */
  private final Map<JobPattern, Boolean> callbacks = new HashMap<>();

  private boolean closing;
  private volatile boolean closed;

  private record Started(PatternWorker worker, JobPattern pattern, WorkerEvents events) {}

  GleanerClient(Endpoints endpoints, Json json) {
    this(endpoints, json, BoundedCalls.PATIENCE);
  }

  /**
   * Creates a client without connecting.
   *
   * @param patience how long a call waits for the servers, and a submitted Job for a worker
   */
  GleanerClient(Endpoints endpoints, Json json, Duration patience) {
    this.json = json;
    this.servers =
        JobException.translating(
            () -> Checked.argument(() -> new SharedServers(endpoints, "client")));
    this.calls = DaemonThreads.reusing(threads, () -> new BoundedCalls(patience));
    this.unserved = new UnservedJobs(servers, patience, this::tellListeners);
    this.ledgerProbe = new ServerProbe("Redis", servers::checkLedger);
    this.brokerProbe =
        endpoints.brokerIsRedis() ? ledgerProbe : new ServerProbe("RabbitMQ", servers::checkBroker);
  }

  /**
   * Begins to describe a Job on this client's servers, which {@link SubmissionBuilder#submit}
   * creates.
   *
   * @param name 1 to 63 lower-case letters, digits and hyphens
   * @return a builder with all settings at their defaults
   * @throws IllegalArgumentException if the name is not valid
   */
  public SubmissionBuilder job(String name) {
    return new SubmissionBuilder(Checked.argument(() -> new JobName(name)), this);
  }

  /**
   * Lets a framework refuse submissions, as the Spring Boot starter does inside a transaction.
   *
   * @param check gets the Job's name on the thread of each {@link SubmissionBuilder#submit}, before
   *     anything is sent. Its exception is passed on unchanged
   */
  public void beforeSubmit(Consumer<String> check) {
    submitChecks.add(Objects.requireNonNull(check));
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
    return call(call -> call.retry().insist(() -> servers.find(job.value())))
        .map(found -> new ClientJob(this, found, /* created= */ false));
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
   * Returns the Jobs that this client has submitted and that no worker matches. Such a Job appears
   * after 30 seconds. This does not ask the servers, and returns at once. The standstills of other
   * Jobs are in {@link RunningWorker#state}.
   *
   * @return the cause for each Job's name
   */
  public Map<String, Standstill> standstills() {
    Map<String, Standstill> found = new TreeMap<>();
    unserved.standstills().forEach((job, it) -> found.put(job, new Standstill(it)));
    return Collections.unmodifiableMap(found);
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
      started = workers.stream().map(Started::worker).toList();
    }
    started.forEach(PatternWorker::beginClosing);
    JobException failure = null;
    for (PatternWorker worker : started) {
      failure = closeWorker(worker, failure);
    }
    // Handlers and callbacks may use the client until they have ended.
    closed = true;
    try (threads;
        servers;
        unserved) {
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
  synchronized PatternWorker start(JobPattern pattern, Hosting hosting, WorkerEvents events) {
    if (closing) {
      throw closedError();
    }
    workers.removeIf(it -> it.worker.ended().isDone());
    for (Started other : workers) {
      if (!other.worker.isClosing() && other.pattern.overlaps(pattern)) {
        throw new IllegalArgumentException(
            "The patterns %s and %s overlap, so a Job could get the handler of either worker. Choose names that only one of them matches, or use one worker that looks at context.job()."
                .formatted(other.pattern, pattern));
      }
    }
    recordCallback(pattern, events.hasCallback());
    return DaemonThreads.reusing(
        threads,
        () -> {
          PatternWorker worker = new PatternWorker(servers, pattern, hosting, events);
          workers.add(new Started(worker, pattern, events));
          worker.start();
          return worker;
        });
  }

  /** Records whether a worker has an {@code onEnd}, even if this replica never starts it. */
  synchronized void recordCallback(JobPattern pattern, boolean has) {
    callbacks.put(pattern, has);
  }

  synchronized boolean hasCallbackFor(JobName job) {
    return callbacks.entrySet().stream()
        .anyMatch(it -> it.getValue() && it.getKey().matches(job.value()));
  }

  void checkSubmission(JobName job) {
    submitChecks.forEach(check -> check.accept(job.value()));
  }

  Job submit(Order order) {
    Submitter.Outcome outcome = call(call -> new Submitter(servers, order, call).submit());
    KnownJob job = outcome.job();
    if (!job.opened().view().phase().terminal() && !hasWorkerFor(job.name())) {
      unserved.follow(new JobIndex.Entry(job.name().value(), job.uid()));
    }
    return new ClientJob(this, job, outcome.created());
  }

  private synchronized boolean hasWorkerFor(JobName job) {
    return workers.stream()
        .anyMatch(it -> !it.worker.isClosing() && it.pattern.matches(job.value()));
  }

  private void tellListeners(String job, StandstillReport standstill) {
    List<WorkerListener> listeners;
    synchronized (this) {
      listeners =
          workers.stream().flatMap(it -> it.events.listeners().stream()).distinct().toList();
    }
    new WorkerEvents(listeners, null, json).stoodStill(job, standstill);
  }

  Json json() {
    return json;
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
