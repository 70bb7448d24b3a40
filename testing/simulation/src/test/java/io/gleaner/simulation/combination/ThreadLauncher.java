package io.gleaner.simulation.combination;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.coordinator.job.description.JobDescription;
import io.gleaner.coordinator.launch.PoolListener;
import io.gleaner.coordinator.launch.SlotRange;
import io.gleaner.coordinator.launch.WorkerLauncher;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.resources.ControlGroups;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.OutputSettings;
import io.gleaner.settings.SettingFlags;
import io.gleaner.settings.Settings;
import io.gleaner.worker.choice.ProcessChoice;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.Turns;
import io.gleaner.worker.handler.container.ContainerTrial;
import io.gleaner.worker.handler.exec.CommandHandler;
import io.gleaner.worker.handler.exec.CommandLine;
import io.gleaner.worker.handler.exec.OutputFiles;
import io.gleaner.worker.handler.exec.Provisions;
import io.gleaner.worker.handler.output.ExecSettings;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.WorkerIdentity;
import io.gleaner.worker.setup.WorkerPlace;
import io.gleaner.worker.setup.WorkerRun;
import io.gleaner.worker.state.WorkerSettings;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntConsumer;

/** Runs the real workers of a draw's hosts on threads of this process. */
final class ThreadLauncher implements WorkerLauncher {

  private final DrawnOptions options;
  private final JobDescription description;
  private final OpenJob job;
  private final PoolListener listener;
  private final Observations seen;
  private final Map<String, CompletableFuture<Worker>> workers = new ConcurrentHashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private final Set<Host> hostsWithSecondWorker = EnumSet.noneOf(Host.class);

  ThreadLauncher(
      DrawnOptions options,
      JobDescription description,
      OpenJob job,
      PoolListener listener,
      Observations seen) {
    this.options = options;
    this.description = description;
    this.job = job;
    this.listener = listener;
    this.seen = seen;
  }

  /** Returns an order whose options are the host's name and its number of slots. */
  WorkerOrder order(SlotRange slots) {
    return new WorkerOrder(
        job.name(),
        job.uid(),
        job.endpoints(),
        List.of(
            List.of(Host.values()).get(slots.position()).name(), Integer.toString(slots.size())),
        null);
  }

  /** Returns the ids of the workers that have not exited. */
  Set<String> alive() {
    return workers.keySet();
  }

  @Override
  public String launch(WorkerOrder order) {
    Host host = Host.valueOf(order.options().get(0));
    int slots = Integer.parseInt(order.options().get(1));
    if (options.draw().hasTwoWorkers(host) && hostsWithSecondWorker.add(host)) {
      // The pool does not know this worker, like one that a user has added.
      start(host + "-second-" + UUID.randomUUID(), host, slots, code -> {});
    }
    String id = host + "-" + UUID.randomUUID();
    listener.mayVanish(id, "its host was lost");
    start(id, host, slots, code -> listener.exited(id, code));
    return id;
  }

  private void start(String id, Host host, int slots, IntConsumer exited) {
    Settings own = SettingFlags.parse(options.ofWorker(host, slots));
    HandlerSettings settings = new HandlerSettings(description.handler().values().withAll(own));
    WorkerRun run =
        new WorkerRun(
            new WorkerIdentity(job.name(), job.uid(), id, job.endpoints()),
            new WorkerPlace(
                host.name(), 1, /* launched= */ true, null, null, /* suspendable= */ false),
            settings,
            description.command(),
            notingTurns(host, handler(host, settings)),
            WorkerSettings.UNLIMITED,
            WorkerSettings.DEFAULT_BATCH_MILLIS);
    CompletableFuture<Worker> ready = new CompletableFuture<>();
    workers.put(id, ready);
    threads.add(DaemonThreads.start(id, () -> work(run, ready, exited)));
  }

  /** Returns a handler that behaves like the given one, and records when its attempts may start. */
  private ProcessChoice notingTurns(Host host, ProcessChoice choice) {
    return (id, guard, err, streams, outputs) -> {
      Handler real = choice.open(id, guard, err, streams, outputs);
      InvocationHandler forward =
          (proxy, method, arguments) -> {
            if (arguments != null && arguments[0] instanceof Turns turns) {
              real.paceBy(noting(host, turns));
              return null;
            }
            return method.invoke(real, arguments);
          };
      return (Handler)
          Proxy.newProxyInstance(
              Handler.class.getClassLoader(), new Class<?>[] {Handler.class}, forward);
    };
  }

  private Turns noting(Host host, Turns turns) {
    return (delay, stopped) -> {
      long askedAt = nowMicros();
      boolean mayStart = turns.await(delay, stopped);
      if (mayStart && delay.toNanos() / 1_000 > LimitCheck.STEP_MICROS) {
        seen.turns.add(new LimitCheck.Start(host, askedAt, nowMicros()));
      }
      return mayStart;
    };
  }

  private static long nowMicros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, Instant.now());
  }

  /** The workers of one machine share its resources, unless they are in different Slurm jobs. */
  private ProcessChoice handler(Host host, HandlerSettings settings) {
    OutputSettings output = settings.output();
    return (id, guard, err, streams, outputs) ->
        new CommandHandler(
            CommandLine.resolve(settings.words(description.command()), false, System.getenv()),
            new ExecSettings(
                id,
                settings.itemTimeout(),
                settings.grace(),
                outputs,
                Endpoints.VARIABLES,
                settings.linger(),
                settings.warnSignal()),
            Provisions.of(settings, Map.of("SLURM_JOB_ID", host.name()), ControlGroups.OWN)
                .inside(
                    settings.usesContainer()
                        ? ContainerTrial.prepare(settings, description.command(), id, err)
                        : null),
            output == null ? null : new OutputFiles(output, item -> List.of(), outputs),
            guard,
            (attempt, line) -> seen.note(line),
            /* onlyOldCalls= */ false);
  }

  private void work(WorkerRun run, CompletableFuture<Worker> ready, IntConsumer exited) {
    ExitCode code = ExitCode.ERROR;
    try {
      code =
          run.run(
              new ServerWait(Duration.ZERO, Notices.to(seen::note)),
              System.err,
              (worker, handler, ledger) -> {
                ready.complete(worker);
                return worker.run().code();
              });
    } catch (InterruptedException | RuntimeException e) {
      seen.note(run.who().id() + " has failed: " + e);
    } finally {
      seen.note(run.who().id() + " exits with " + code);
      seen.exits.add(code);
      workers.remove(run.who().id());
      exited.accept(code.code());
    }
  }

  @Override
  public void stop(String id) {
    CompletableFuture<Worker> ready = workers.get(id);
    if (ready != null) {
      var _ = ready.thenAccept(worker -> worker.stop(0));
    }
  }

  @Override
  public void killAll() {
    workers.keySet().forEach(this::stop);
  }

  @Override
  public void close() {
    killAll();
    threads.forEach(thread -> Background.join(thread, Duration.ofSeconds(20)));
  }
}
