package io.gleaner.worker.setup;

import io.gleaner.ledger.ByteStreams;
import io.gleaner.worker.checkpoint.InputVersions;
import io.gleaner.worker.handler.AttemptStreams;
import io.gleaner.worker.handler.Handler;
import io.gleaner.worker.handler.output.Outputs;
import io.gleaner.worker.runtime.Worker;
import java.io.PrintStream;
import java.time.Duration;
import java.util.function.Supplier;

/**
 * Opens one worker's handler, and looks after its processes if it has any. It is closed after the
 * handler.
 */
public interface HandlerSetup extends AutoCloseable {
  /** Opens the handler. The standard error of commands is printed to {@code err}. */
  Handler open(PrintStream err, AttemptStreams streams, Outputs outputs);

  /** Has the handler's processes stopped after this time, unless it is called again before. */
  default void deadlineIn(Duration time) {}

  /** Makes a deadline pause the handler's processes instead of killing them. */
  default void pauseAtDeadlines() {}

  /** Returns the versions of the input files that are sent to this worker. */
  default InputVersions sentVersions(Supplier<ByteStreams> streams) {
    return InputVersions.NONE;
  }

  /** Watches the commands of a worker that is about to run, until the result is closed. */
  default Watch watch(Worker worker, Handler opened, AttemptReporter reporter) {
    return () -> {};
  }

  @Override
  default void close() {}

  /** A watch on a worker's commands. */
  interface Watch extends AutoCloseable {
    @Override
    void close();
  }
}
