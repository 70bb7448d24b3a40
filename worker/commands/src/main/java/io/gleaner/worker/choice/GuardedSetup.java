package io.gleaner.worker.choice;

import io.gleaner.ledger.ByteStreams;
import io.gleaner.settings.HandlerSettings;
import io.gleaner.worker.checkpoint.InputVersions;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.exec.WrittenFiles;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.handler.posix.HandlerGuard;
import io.gleaner.worker.handler.posix.SignalWitness;
import io.gleaner.worker.runtime.Worker;
import io.gleaner.worker.setup.AttemptReporter;
import io.gleaner.worker.setup.HandlerSetup;
import io.gleaner.worker.setup.WorkerRun;
import io.gleaner.worker.transfer.SentVersions;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.Supplier;

/** Opens a handler under a guard process, which stops its commands if the worker cannot. */
record GuardedSetup(ProcessChoice choice, WorkerRun run, HandlerGuard guard)
    implements HandlerSetup {
  @Override
  public Handler open(PrintStream err, AttemptStreams streams, Outputs outputs) {
    return choice.open(run.who().id(), guard, err, streams, outputs);
  }

  @Override
  public void deadlineIn(Duration time) {
    guard.deadlineIn(time);
  }

  @Override
  public void pauseAtDeadlines() {
    guard.pauseAtDeadlines();
  }

  @Override
  public InputVersions sentVersions(Supplier<ByteStreams> streams) {
    return FetchingChoice.isNeeded(run.handling(), run.place().attempts() != null)
        ? new SentVersions(run.handling().send(), streams)
        : InputVersions.NONE;
  }

  /**
   * Reports doubtful successes. If another program signals the commands, it stops the worker and
   * discards the successes that follow. No signal reaches a Java handler.
   */
  @Override
  public Watch watch(Worker worker, Handler opened, AttemptReporter reporter) {
    HandlerSettings handling = run.handling();
    if (handling.classpath() != null) {
      return () -> {};
    }
    opened.inspectWith(
        new SuccessCheck(
            new WrittenFiles(handling, run.command()), run.itemNames(), reporter::report));
    SignalWitness witness =
        SignalWitness.start(
            System.getenv().containsKey("SLURM_JOB_ID"),
            () -> {
              reporter.commandsSignalled();
              worker.stopAfterSignal(handling.drain().toMillis());
            });
    opened.heed(witness);
    return witness::close;
  }

  @Override
  public void close() {
    guard.close();
  }
}
