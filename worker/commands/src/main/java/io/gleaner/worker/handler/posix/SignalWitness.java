package io.gleaner.worker.handler.posix;

import io.gleaner.failure.ExitCode;
import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.jvm.DaemonThreads;
import io.gleaner.platform.KernelFiles;
import io.gleaner.worker.handler.OutsideSignals;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * Detects a SIGTERM to all processes of the worker, as Slurm sends it when it ends a job. The
 * worker's own SIGTERM cannot show whether its commands got one too. So the worker keeps an idle
 * process, in a session of its own like a command, to which Gleaner never sends that signal.
 * Thread-safe.
 */
public final class SignalWitness implements OutsideSignals, AutoCloseable {
  /** The process survives warnings, and exits when the worker's end of its input closes. */
  private static final String SCRIPT = "trap '' HUP INT QUIT USR1 USR2 ALRM XCPU; read -r _";

  /** Reading /proc would be a noticeable part of a shorter attempt. */
  private static final long MIN_MILLIS_TO_INSPECT = 100;

  private static final long MIN_MILLIS_TO_DELAY = 1_000;
  private static final long DURATION_PER_DELAY = 100;
  private static final long MAX_WAIT_MILLIS = 250;

  private final Child process;
  private final boolean inSlurmJob;
  private final CompletableFuture<Boolean> signalled = new CompletableFuture<>();

  private SignalWitness(Child process, boolean inSlurmJob) {
    this.process = process;
    this.inSlurmJob = inSlurmJob;
  }

  /**
   * Starts the process.
   *
   * @param inSlurmJob true if the commands may get their signal a moment before the witness does
   * @param whenSignalled runs once, before {@link #mayHaveReached} first returns true
   */
  public static SignalWitness start(boolean inSlurmJob, Runnable whenSignalled) {
    List<Bytes> words =
        Stream.of("/bin/sh", "-c", SCRIPT, "gleaner-witness").map(Bytes::utf8).toList();
    Spawner spawner =
        Spawner.forHelper(Environment.ofThisProcess().filter(name -> false), List.of());
    Pipes pipes = new Pipes(1);
    int input = Pipes.NONE;
    try {
      input = pipes.openToWrite(0);
      Child process =
          spawner.spawn(words.get(0), words, List.of(), input, Spawner.DEV_NULL, Spawner.DEV_NULL);
      SignalWitness witness = new SignalWitness(process, inSlurmJob);
      DaemonThreads.start("signal-witness", () -> witness.awaitEnd(pipes, whenSignalled));
      return witness;
    } catch (SpawnException e) {
      pipes.close(0);
      throw GleanerException.unreachable(
          "cannot start /bin/sh, with which the worker detects signals to its commands: "
              + e.getMessage(),
          e);
    } finally {
      Pipes.closeDescriptor(input);
    }
  }

  /** Returns the id of the idle process. */
  int pid() {
    return process.pid();
  }

  /** Returns true if the signal has come by the end of an attempt that ran for this long. */
  @Override
  public boolean mayHaveReached(long ranMillis) {
    if (ranMillis < MIN_MILLIS_TO_INSPECT || signalled.isDone()) {
      return signalled.getNow(false);
    }
    if (inSlurmJob
        && ranMillis >= MIN_MILLIS_TO_DELAY
        && awaitSignal(ranMillis / DURATION_PER_DELAY)) {
      return true;
    }
    return isDying() && awaitSignal(MAX_WAIT_MILLIS);
  }

  @Override
  public void awaitAfterFailure(int exitCode) {
    if (!signalled.isDone() && (exitCode == ExitCode.TERMINATED.code() || isDying())) {
      awaitSignal(MAX_WAIT_MILLIS);
    }
  }

  /** A signal wakes the process at once, although a busy machine may run it much later. */
  private boolean isDying() {
    String status = KernelFiles.read(Path.of("/proc/" + process.pid() + "/status"));
    String state = KernelFiles.value(status, "State:");
    return state.startsWith("R") || state.startsWith("D") || process.ended();
  }

  private boolean awaitSignal(long millis) {
    return signalled
        .copy()
        .completeOnTimeout(false, Math.min(millis, MAX_WAIT_MILLIS), TimeUnit.MILLISECONDS)
        .join();
  }

  private void awaitEnd(Pipes pipes, Runnable whenSignalled) {
    boolean terminated = false;
    try {
      process.awaitEnd();
      terminated = process.finish(() -> pipes.close(0)).signal() == Child.TERM;
      if (terminated) {
        whenSignalled.run();
      }
    } finally {
      signalled.complete(terminated);
    }
  }

  @Override
  public void close() {
    process.signalGroup(Child.KILL);
    signalled.join();
  }
}
