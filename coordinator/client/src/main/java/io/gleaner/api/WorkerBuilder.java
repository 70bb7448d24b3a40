package io.gleaner.api;

import io.gleaner.coordinator.replica.PatternWorker;
import io.gleaner.coordinator.spi.Checked;
import io.gleaner.coordinator.submitted.JobPattern;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.notation.JobName;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.settings.Naming;
import io.gleaner.settings.Setting;
import io.gleaner.settings.Settings;
import io.gleaner.settings.SettingsCheck;
import io.gleaner.worker.handler.WorkHandler;
import io.gleaner.worker.hosted.HostedHandler;
import io.gleaner.worker.hosted.HostedWorker;
import io.gleaner.worker.hosted.Hosting;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Describes a worker that runs in this JVM, and does what {@code gleaner worker} does. It needs a
 * handler and the Job's servers. One from {@link GleanerClient#worker} serves every submitted Job
 * that matches its pattern. A builder is not thread-safe.
 */
public final class WorkerBuilder {

  private final JobPattern jobs;
  private final @Nullable GleanerClient client;
  private final Json json;
  private final List<WorkerListener> listeners = new ArrayList<>();
  private final List<Class<? extends Throwable>> waitOn = new ArrayList<>();
  private @Nullable EndHandler onEnd;
  private @Nullable Endpoints servers;
  private @Nullable HostedHandler handler;
  private Settings settings = Settings.NONE;
  private @Nullable Duration closeLimit;
  private boolean stays;
  private Consumer<String> onNotice = notice -> NoticeLog.log(notice, /* hosted= */ true);

  WorkerBuilder(JobPattern jobs, @Nullable GleanerClient client) {
    this.jobs = jobs;
    this.client = client;
    this.json = client == null ? Json.STANDARD : client.json();
    this.servers = client == null ? null : client.servers().endpoints();
  }

  /**
   * Names the Job's RabbitMQ and Redis. The default is those of {@code GLEANER_BROKER} and {@code
   * GLEANER_LEDGER}.
   *
   * @param broker a URI such as {@code amqp://user:password@host}
   * @param ledger a URI such as {@code redis://:password@host}
   * @return this builder
   */
  public WorkerBuilder servers(URI broker, URI ledger) {
    if (client != null) {
      throw new IllegalArgumentException(
          "A client's worker uses the client's servers: leave servers() out.");
    }
    servers = Checked.argument(() -> Endpoints.of(broker.toString(), ledger.toString()));
    return this;
  }

  /**
   * Calls an object of this program for each item, such as a lambda or a bean. Gleaner never closes
   * it. A thread that ignores its interrupt cannot be killed, and keeps its slot and its lease.
   *
   * @param instance a handler, which must be thread-safe if the concurrency is above 1
   * @return this builder
   */
  public WorkerBuilder handler(WorkHandler instance) {
    handler = new HandlerObjects(json).of(instance);
    return this;
  }

  /**
   * Works like {@link #handler}, for items and results that are JSON.
   *
   * @param <T> the type of the items
   * @param type the class of the items, such as a record
   * @param function gets each parsed item
   * @return this builder
   */
  public <T> WorkerBuilder jsonHandler(Class<T> type, JsonHandler<? super T> function) {
    handler = new HandlerObjects(json).ofJson(type, function);
    return this;
  }

  /**
   * Sets how many items run at once. The default is 1. For a client's worker, that is the number
   * over all its Jobs together, and it also limits how many Jobs it is connected to.
   *
   * @param count from 1 to 1,000
   * @return this builder
   */
  public WorkerBuilder concurrency(int count) {
    return set(JobSettings.CONCURRENCY, count);
  }

  /**
   * Names the exceptions which mean that something the handler needs is away. If the handler throws
   * one, or an exception with one among its causes, no item of that Job starts for five seconds on
   * any replica. The item then runs again and loses no attempt. It never fails for that reason, so
   * give a Job a deadline if it must end.
   *
   * <p>A rule of the Job for the attempt's exit code takes precedence, and so does a {@link
   * io.gleaner.worker.handler.PermanentFailure} among the causes.
   *
   * @param types include their subclasses, and add to those of earlier calls
   * @return this builder
   */
  @SafeVarargs
  public final WorkerBuilder waitOn(Class<? extends Throwable>... types) {
    for (Class<? extends Throwable> type : types) {
      waitOn.add(Objects.requireNonNull(type));
    }
    return this;
  }

  /**
   * Keeps the worker when its Job ends, is suspended or is deleted, like {@code --stay}. It then
   * waits for the next Job of this name, a retry or a resume, until it is closed. A client's worker
   * always stays.
   *
   * @return this builder
   */
  public WorkerBuilder stay() {
    stays = true;
    return this;
  }

  /**
   * Interrupts and fails an attempt that runs for longer than this. By default there is no limit.
   *
   * @param timeout more than zero
   * @return this builder
   */
  public WorkerBuilder itemTimeout(Duration timeout) {
    return set(JobSettings.ITEM_TIMEOUT, timeout);
  }

  /**
   * Sets how long running items may go on when the worker is closed, like {@code --drain}.
   *
   * @param duration zero or more
   * @return this builder
   */
  public WorkerBuilder drain(Duration duration) {
    return set(JobSettings.DRAIN, duration);
  }

  /**
   * Sets how long an interrupted handler may take to return, like {@code --grace}.
   *
   * @param duration zero or more
   * @return this builder
   */
  public WorkerBuilder grace(Duration duration) {
    return set(JobSettings.GRACE, duration);
  }

  /**
   * Shortens the {@link #drain} and {@link #grace} periods if necessary, so that the worker closes
   * within the time that a framework allows for a shutdown. Closing can take longer if a server is
   * away. If this is called several times, the shortest limit counts.
   *
   * @param limit zero or more. Two seconds of it are kept for returning items to the queue.
   * @return this builder
   * @throws IllegalArgumentException if the limit is negative
   */
  public WorkerBuilder closeWithin(Duration limit) {
    if (limit.isNegative()) {
      throw new IllegalArgumentException("closeWithin must not be negative.");
    }
    if (closeLimit == null || limit.compareTo(closeLimit) < 0) {
      closeLimit = limit;
    }
    return this;
  }

  /**
   * Receives what {@code gleaner worker} would print, such as failed attempts. By default this is
   * logged at level INFO, and failed attempts, which are also logged as warnings, at DEBUG.
   *
   * @param listener is called on several threads, and must return quickly
   * @return this builder
   */
  public WorkerBuilder onNotice(Consumer<String> listener) {
    onNotice = Objects.requireNonNull(listener);
    return this;
  }

  /**
   * Sets what a client's worker does when one of its Jobs has ended, complete or failed. It is
   * called once the end is durable and no item runs, also for a Job that ended while no worker ran.
   *
   * <p>It runs on one replica, at least once, so make it safe to repeat. It is called again if that
   * replica dies first, and if it throws, after a delay that doubles from one second to ten
   * minutes. A Job that is {@linkplain Job#retry retried} ends again. One that is {@linkplain
   * Job#delete deleted} first does not. Once a client with this callback has submitted or seen a
   * Job, only a worker with one handles the Job's end.
   *
   * @param callback may run for several Jobs at once, up to the {@link #concurrency}. A call that
   *     has taken five seconds no longer counts towards that limit
   * @return this builder
   * @throws IllegalArgumentException if this builder is not from {@link GleanerClient#worker}
   */
  public WorkerBuilder onEnd(EndHandler callback) {
    if (client == null) {
      throw new IllegalArgumentException(
          "onEnd() works only for submitted Jobs: use Gleaner.connect().worker(pattern), or call await() on the worker.");
    }
    onEnd = Objects.requireNonNull(callback);
    client.recordCallback(jobs, true);
    return this;
  }

  /**
   * Adds a listener for the worker's items and Jobs.
   *
   * @param listener is called after those that were added earlier
   * @return this builder
   */
  public WorkerBuilder listener(WorkerListener listener) {
    listeners.add(Objects.requireNonNull(listener));
    return this;
  }

  /**
   * Returns which Jobs the worker serves.
   *
   * @return the name or the pattern with which this builder was created
   */
  public String pattern() {
    return jobs.text();
  }

  /**
   * Starts the worker, and returns while it runs. It waits for a Job that does not exist yet, and
   * outlasts later outages of the servers.
   *
   * @return the handle, which stops the worker when it is closed
   * @throws IllegalArgumentException if a setting is missing or invalid, or a Job could match both
   *     this worker and another running worker of its client
   * @throws JobException if a server cannot be reached now, or refuses the login. A client's worker
   *     logs that instead, shows it in its {@linkplain RunningWorker#state state}, and keeps trying
   */
  public RunningWorker start() {
    if (handler == null) {
      throw new IllegalArgumentException("The worker has nothing to run: call handler.");
    }
    Settings all = handler.addTo(settings);
    SettingsCheck.run(
        all,
        List.of(),
        Naming.METHOD,
        (method, problem) -> {
          throw new IllegalArgumentException(method + " " + problem);
        });
    Endpoints endpoints =
        Optional.ofNullable(servers)
            .or(() -> Checked.argument(() -> Endpoints.find(Map.of(), System.getenv())))
            .orElseThrow(() ->
                new IllegalArgumentException(
                    "The worker needs the Job's servers: call servers(broker, ledger), or set GLEANER_BROKER and GLEANER_LEDGER."));
    WorkerEvents events = new WorkerEvents(listeners, onEnd, json);
    Hosting hosting =
        new Hosting(
            endpoints,
            client == null ? null : client.servers().ledgers(),
            client == null ? null : client.servers().broker(),
            new HandlerSettings(
                closeLimit == null ? all : StopPeriods.fit(all, closeLimit, pattern())),
            handler.waitingOn(waitOn),
            Notices.to(onNotice),
            events::of);
    if (client != null) {
      PatternWorker serving = client.start(jobs, hosting, events);
      return new RunningWorker(serving, () -> WorkerState.of(serving));
    }
    HostedWorker worker = new HostedWorker(new JobName(jobs.text()), hosting);
    JobException.translating(() -> worker.start(stays));
    return new RunningWorker(
        worker,
        () -> {
          throw new UnsupportedOperationException(
              "Only a client's worker has a state: use Gleaner.connect().worker(pattern), or call await(Duration.ZERO).");
        });
  }

  private <T> WorkerBuilder set(Setting<T> setting, T value) {
    settings = settings.with(setting, value);
    return this;
  }
}
