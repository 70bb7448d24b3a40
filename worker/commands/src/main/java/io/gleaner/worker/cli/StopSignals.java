package io.gleaner.worker.cli;

import io.gleaner.failure.ExitCode;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.ledger.Ledger;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.PreparationWatch;
import io.gleaner.worker.setup.WorkerLog;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Stops a worker on SIGTERM, when the process that launched it exits, or when its run is gone.
 * After SIGTERM, a shutdown hook waits for {@code ended} and halts the process with the worker's
 * own exit code.
 */
record StopSignals(
    Worker worker,
    Handler handler,
    HandlerSettings handling,
    TerminationLog terminationLog,
    WorkerLog log,
    CompletableFuture<ExitCode> ended) {
  /**
   * The time allowed for releasing items after the last handler has ended. If that takes longer,
   * their leases expire instead.
   */
  private static final Duration RELEASE_TIMEOUT = Duration.ofSeconds(1);

  /**
   * How long to wait for a clean stop after the launcher has exited. It is short because the
   * launcher's embedded servers may be gone too.
   */
  private static final Duration TIMEOUT_AFTER_LAUNCHER_EXIT = Duration.ofSeconds(4);

  /**
   * Starts listening for SIGTERM. If {@code launched} is true, the end of standard input also stops
   * the worker, because it means that the launcher has exited.
   */
  void listen(boolean launched, Termination termination) {
    ShutdownHook hook = ShutdownHook.add("stop-on-signal", this::terminated);
    var _ = ended.thenRun(hook::close);
    termination.stopWith(this::stopBeforeShutdown);
    if (launched) {
      DaemonThreads.start("await-launcher", this::awaitLauncher);
    }
  }

  /**
   * Starts a thread that stops the worker once its run is gone.
   *
   * @param unanswered the exit code if the ledger cannot be reached then
   */
  void watch(OrphanDetector detector, Ledger ledger, ExitCode unanswered) {
    DaemonThreads.start("watch-run", () -> awaitRun(detector, ledger, unanswered));
  }

  private void awaitRun(OrphanDetector detector, Ledger ledger, ExitCode unanswered) {
    String reason;
    try {
      reason = detector.awaitEnd(ledger, worker::leaseLeft, worker::setOrphaned);
    } catch (InterruptedException e) {
      throw new IllegalStateException("this private thread must never be interrupted", e);
    }
    if (ended.isDone()) {
      return;
    }
    System.err.println("gleaner worker: " + reason + " Stopping.");
    // A worker that can still reach the ledger returns its items, and exits in the usual way.
    worker.stop(0);
    try {
      ended.get(handling.grace().plus(RELEASE_TIMEOUT).toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      String sentence =
          "This worker cannot tell whether the Job is complete. Its unfinished items run again when the Job is resumed.";
      System.err.println("gleaner worker: " + sentence);
      terminationLog.write(reason + " " + sentence);
      halt(unanswered);
    }
  }

  /** Kills the running commands and ends the process. */
  private void halt(ExitCode code) {
    worker.stopStartingHandlers();
    handler.close();
    Runtime.getRuntime().halt(code.code());
  }

  /** Leaves the exit to the main thread, which closes the handler first. */
  private void stopBeforeShutdown() {
    worker.stop(handling.drain().toMillis());
    ExitCode code = await(handling.maxStopTime().plus(RELEASE_TIMEOUT));
    if (!ended.isDone()) {
      Runtime.getRuntime().halt(code.code());
    }
  }

  private void terminated() {
    if (!ended.isDone()) {
      worker.stop(handling.drain().toMillis());
      Runtime.getRuntime().halt(await(handling.maxStopTime().plus(RELEASE_TIMEOUT)).code());
    }
  }

  /**
   * Waits for the launcher to exit and then stops the worker. However the launcher dies, the system
   * closes its end of this process's standard input.
   */
  private void awaitLauncher() {
    PreparationWatch.awaitEndOfInput();
    worker.stop(0);
    ExitCode code = await(TIMEOUT_AFTER_LAUNCHER_EXIT);
    if (!ended.isDone()) {
      halt(code);
    }
  }

  private ExitCode await(Duration time) {
    try {
      return ended.get(time.toMillis(), TimeUnit.MILLISECONDS);
    } catch (InterruptedException | ExecutionException | TimeoutException e) {
      String sentence =
          "The worker was asked to stop but did not finish stopping within %s s."
              .formatted(time.toSeconds());
      terminationLog.write(sentence);
      log.ended(sentence);
      return ExitCode.TERMINATED;
    }
  }
}
