package io.gleaner.coordinator.inprocess;

import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.launch.StartedWorker;
import io.gleaner.coordinator.launch.WorkerOrder;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.settings.JobSettings;
import io.gleaner.worker.choice.ProcessChoice;
import io.gleaner.worker.hosted.HostedHandler;
import io.gleaner.worker.hosted.ThreadWorker;
import io.gleaner.worker.setup.HandlerChoice;
import io.gleaner.worker.setup.WorkerRun;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BooleanSupplier;

/**
 * A worker that runs on a thread of this process. It saves the start of a second JVM, or calls an
 * object of the caller's. It ends with the run, as a worker process would.
 */
public final class InProcessWorker implements StartedWorker {
  private static final int KILLED = 137;
  private static final long KILL_TIMEOUT_MILLIS = 500;

  private final HandlerSettings handling;
  private final ThreadWorker worker;
  private final BooleanSupplier isStuck;
  private final Pipe said = Pipe.open();
  private final CompletableFuture<Integer> ended = new CompletableFuture<>();
  private final Thread thread = DaemonThreads.named("worker").newThread(this::work);

  private InProcessWorker(WorkerRun run, BooleanSupplier isStuck) throws IOException {
    this.handling = run.handling();
    this.worker = new ThreadWorker(run);
    this.isStuck = isStuck;
  }

  /** Returns what starts a Job's worker for a command. */
  public static Starter of(OpenJob job, HandlerSettings handling, List<Bytes> command) {
    return (id, order, log) ->
        start(
            launched(job, id, order, handling, command, ProcessChoice.of(handling, command)),
            () -> false);
  }

  /** Returns what starts a Job's workers for a handler object. */
  public static Starter hosting(OpenJob job, HandlerSettings handling, HostedHandler handler) {
    return (id, order, log) -> {
      HandlerSettings own = handling.withConcurrency(slotsOf(order));
      return start(launched(job, id, order, own, List.of(), handler.choice(own)), handler::isStuck);
    };
  }

  private static int slotsOf(WorkerOrder order) {
    String option = JobSettings.CONCURRENCY.flag() + "=";
    return order.options().stream()
        .filter(it -> it.startsWith(option))
        .mapToInt(it -> Integer.parseInt(it.substring(option.length())))
        .findFirst()
        .orElseThrow();
  }

  private static WorkerRun launched(
      OpenJob job,
      String id,
      WorkerOrder order,
      HandlerSettings handling,
      List<Bytes> command,
      HandlerChoice handler) {
    return WorkerRun.launched(
        order.job(),
        order.uid(),
        id,
        order.endpoints(),
        handling,
        command,
        handler,
        job.files().attempts(),
        job.files().folder().localWorkers());
  }

  private static InProcessWorker start(WorkerRun run, BooleanSupplier isStuck) throws IOException {
    InProcessWorker started = new InProcessWorker(run, isStuck);
    started.thread.start();
    return started;
  }

  @Override
  public InputStream output() {
    return Channels.newInputStream(said.source());
  }

  @Override
  public int waitFor() throws InterruptedException {
    return ended.join();
  }

  /** An exit would prove that the items have stopped, and so end their leases early. */
  @Override
  public Optional<String> lostContact() {
    return isStuck.getAsBoolean()
        ? Optional.of("a thread of its handler is still running")
        : Optional.empty();
  }

  @Override
  public void stop() {
    worker.stop(handling.drain().toMillis());
  }

  /** Kills the running commands and returns their items, but waits only briefly for that. */
  @Override
  public void kill() {
    // A negative drain time makes both the drain period and the grace period count as over.
    worker.stop(-handling.grace().toMillis());
    try {
      ended.get(KILL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      // The ledger does not answer, nothing reads the standard error, or a thread is stuck.
      thread.interrupt();
    }
  }

  private void work() {
    int code = ExitCode.ERROR.code();
    try (PrintStream err =
        new PrintStream(Channels.newOutputStream(said.sink()), true, StandardCharsets.UTF_8)) {
      try {
        ServerWait wait = new ServerWait(Duration.ZERO, Notices.to(err::println));
        code = worker.run(wait, err, (ready, ledger) -> {}).code();
      } catch (InterruptedException e) {
        code = KILLED;
      } catch (RuntimeException e) {
        err.println("gleaner worker: " + WorkerRun.sentence(e));
        code = ExitCode.of(e).code();
      }
    } finally {
      ended.complete(code);
    }
  }
}
