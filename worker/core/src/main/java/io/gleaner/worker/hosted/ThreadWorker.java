package io.gleaner.worker.hosted;

import io.gleaner.failure.ExitCode;
import io.gleaner.ledger.redis.RedisLedger;
import io.gleaner.reconnect.ServerWait;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.PreparationWatch;
import io.gleaner.worker.setup.WorkerRun;
import java.io.PrintStream;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** A worker that runs on a thread of another program, and that any thread can stop. */
public final class ThreadWorker {
  private final WorkerRun run;
  private final PreparationWatch preparation = new PreparationWatch();
  private @Nullable Worker worker;
  private long stopMillis = Long.MAX_VALUE;

  public ThreadWorker(WorkerRun run) {
    this.run = run;
  }

  /**
   * Works on the calling thread until the worker ends, and throws if it cannot continue. An
   * interrupt ends it at once, without returning its items.
   *
   * @param setup adds listeners to the worker before it runs
   */
  public ExitCode run(ServerWait wait, PrintStream err, BiConsumer<Worker, RedisLedger> setup)
      throws InterruptedException {
    return run.run(
        wait,
        err,
        preparation,
        /* leavesHostOut= */ false,
        (ready, handler, ledger) -> {
          setup.accept(ready, ledger);
          adopt(ready);
          return ready.run().code();
        });
  }

  private synchronized void adopt(Worker ready) {
    worker = ready;
    if (stopMillis != Long.MAX_VALUE) {
      ready.stop(stopMillis);
    }
  }

  /**
   * Stops the worker gracefully. Returns false if it is still connecting, and so holds no items.
   */
  public synchronized boolean stop(long drainMillis) {
    stopMillis = Math.min(stopMillis, drainMillis);
    preparation.abandon(ExitCode.STOPPED);
    if (worker != null) {
      worker.stop(drainMillis);
    }
    return worker != null;
  }
}
