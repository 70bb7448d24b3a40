package io.gleaner.api;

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
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Describes a worker that runs in this JVM, and does what {@code gleaner worker} does. It needs a
 * handler and the Job's servers. A builder is not thread-safe.
 */
public final class WorkerBuilder {

  private final JobName job;
  private @Nullable Endpoints servers;
  private @Nullable HostedHandler handler;
  private Settings settings = Settings.NONE;
  private boolean stays;
  private Consumer<String> onNotice = notice -> NoticeLog.log(notice, /* hosted= */ true);

  WorkerBuilder(JobName job) {
    this.job = job;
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
    handler = new HostedHandler(instance, instance.getClass());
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
    handler = Json.host(type, function);
    return this;
  }

  /**
   * Sets how many items run at once. The default is 1.
   *
   * @param count from 1 to 1,000
   * @return this builder
   */
  public WorkerBuilder concurrency(int count) {
    return set(JobSettings.CONCURRENCY, count);
  }

  /**
   * Keeps the worker when its Job ends, is suspended or is deleted, like {@code --stay}. It then
   * waits for the next Job of this name, a retry or a resume, until it is closed.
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
   * Starts the worker, and returns while it runs. It waits for a Job that does not exist yet, and
   * outlasts later outages of the servers.
   *
   * @return the handle, which stops the worker when it is closed
   * @throws IllegalArgumentException if a setting is missing or invalid
   * @throws JobException if a server cannot be reached now, or refuses the login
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
            .orElseThrow(
                () ->
                    new IllegalArgumentException(
                        "The worker needs the Job's servers: call servers(broker, ledger), or set GLEANER_BROKER and GLEANER_LEDGER."));
    HostedWorker worker =
        new HostedWorker(
            job, endpoints, new HandlerSettings(all), handler.copy(), Notices.to(onNotice));
    JobException.translating(() -> worker.start(stays));
    return new RunningWorker(worker);
  }

  private <T> WorkerBuilder set(Setting<T> setting, T value) {
    settings = settings.with(setting, value);
    return this;
  }
}
