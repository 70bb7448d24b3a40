package io.gleaner.coordinator.cli.backend.local;

import io.gleaner.config.LocalWorkers;
import io.gleaner.coordinator.backend.OpenJob;
import io.gleaner.coordinator.backend.local.StartedWorker;
import io.gleaner.coordinator.cli.context.Preloading;
import io.gleaner.coordinator.concurrent.Background;
import io.gleaner.failure.ExitCode;
import io.gleaner.failure.Notices;
import io.gleaner.item.Bytes;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.process.DaemonThreads;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.cli.PreparationWatch;
import io.gleaner.worker.cli.WorkerRun;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.runtime.Worker;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A worker that runs on a thread of this process, which saves the start of a second JVM. It ends
 * with the run, as a worker process would.
 */
final class InProcessWorker implements StartedWorker {
  private static final int KILLED = 137;
  private static final long KILL_TIMEOUT_MILLIS = 500;

  private final WorkerRun run;
  private final PreparationWatch preparation = new PreparationWatch();
  private final Pipe said = Pipe.open();
  private final CompletableFuture<Integer> ended = new CompletableFuture<>();
  private final Thread thread = DaemonThreads.named("worker").newThread(this::work);
  private @Nullable Worker worker;
  private long stopMillis = Long.MAX_VALUE;

  private InProcessWorker(WorkerRun run) throws IOException {
    this.run = run;
  }

  static Function<OpenJob, Starter> program(HandlerSettings handling, List<Bytes> command) {
    Thread preloading = Preloading.load(Preloading.NEXT);
    return job ->
        (id, order, log) -> {
          Background.join(preloading, Duration.ZERO);
          InProcessWorker started =
              new InProcessWorker(
                  WorkerRun.launched(
                      order.job(),
                      order.uid(),
                      id,
                      order.endpoints(),
                      handling,
                      command,
                      job.files().attempts(),
                      LocalWorkers.of(job.files().folder())));
          started.thread.start();
          return started;
        };
  }

  @Override
  public InputStream output() {
    return Channels.newInputStream(said.source());
  }

  @Override
  public int waitFor() throws InterruptedException {
    return ended.join();
  }

  @Override
  public void stop() {
    stop(run.handling().drain().toMillis());
  }

  /** Kills the running commands and returns their items, but waits only briefly for that. */
  @Override
  public void kill() {
    // A negative drain time makes both the drain period and the grace period count as over.
    stop(-run.handling().grace().toMillis());
    try {
      ended.get(KILL_TIMEOUT_MILLIS, TimeUnit.MILLISECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      // The worker is stuck, because the ledger does not answer or nothing reads its standard
      // error.
      thread.interrupt();
    }
  }

  private synchronized void stop(long drainMillis) {
    stopMillis = Math.min(stopMillis, drainMillis);
    preparation.abandon(ExitCode.STOPPED);
    if (worker != null) {
      worker.stop(drainMillis);
    }
  }

  private void work() {
    int code = ExitCode.ERROR.code();
    try (PrintStream err =
        new PrintStream(Channels.newOutputStream(said.sink()), true, StandardCharsets.UTF_8)) {
      try {
        ServerWait wait = new ServerWait(Duration.ZERO, Notices.to(err::println));
        code = run.run(wait, err, preparation, /* leavesHostOut= */ false, this::work).code();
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

  private ExitCode work(Worker ready, Handler handler, RedisLedger ledger)
      throws InterruptedException {
    synchronized (this) {
      worker = ready;
      if (stopMillis != Long.MAX_VALUE) {
        ready.stop(stopMillis);
      }
    }
    return ready.run().code();
  }
}
