package io.gleaner.worker.cli;

import io.gleaner.failure.ExitCode;
import io.gleaner.options.HandlerSettings;
import io.gleaner.process.DaemonThreads;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.runtime.Worker;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Brings SIGTERM, and a launcher's end, to a worker, until that has {@code ended}. The exit code
 * after SIGTERM is the worker's own: a shutdown hook waits for it and halts the process with it.
 */
record StopSignals(
    Worker worker,
    Handler handler,
    HandlerSettings handling,
    TerminationLog lastWord,
    CompletableFuture<ExitCode> ended) {
  /** For giving everything back once no handler runs. Without it the leases run out instead. */
  private static final Duration GIVING_BACK = Duration.ofSeconds(1);

  /** A launcher's servers may have gone with it: no use in waiting long for them. */
  private static final Duration AFTER_THE_LAUNCHER = Duration.ofSeconds(4);

  /** Listens from now on; if {@code launched}, the end of standard input is the launcher's. */
  void listen(boolean launched) {
    Runtime.getRuntime().addShutdownHook(new Thread(this::terminated, "stop-on-signal"));
    if (launched) {
      DaemonThreads.start("await-launcher", this::awaitLauncher);
    }
  }

  private void terminated() {
    if (!ended.isDone()) {
      worker.stop(handling.drain().toMillis());
      Runtime.getRuntime().halt(await(handling.longestStop().plus(GIVING_BACK)).code());
    }
  }

  /** Its end of our standard input is closed when it dies, whatever it dies of. */
  private void awaitLauncher() {
    try {
      System.in.transferTo(OutputStream.nullOutputStream());
    } catch (IOException e) {
      // As good as the end.
    }
    worker.stop(0);
    ExitCode code = await(AFTER_THE_LAUNCHER);
    if (!ended.isDone()) {
      worker.startNoMore();
      handler.close();
      Runtime.getRuntime().halt(code.code());
    }
  }

  private ExitCode await(Duration time) {
    try {
      return ended.get(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      lastWord.write("Asked to stop, and not done with that in " + time.toSeconds() + " s.");
      return ExitCode.TERMINATED;
    }
  }
}
