package io.gleaner.worker.handler.memory;

import io.gleaner.item.Size;
import io.gleaner.ledger.AttemptOutcome.Kind;
import io.gleaner.ledger.FailedAttempt;
import io.gleaner.ledger.ResourceUsage;
import io.gleaner.resources.MemorySize;
import io.gleaner.worker.handler.posix.Child;
import io.gleaner.worker.handler.posix.Enclosure;
import io.gleaner.worker.resources.Allocation;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The resources of one command, or of one process of a stream handler, with the watch on its
 * memory. Closing gives them back. Only one thread at a time may use an instance.
 */
public final class WatchedAllocation implements AutoCloseable {
  /** The exit code of a process that SIGKILL ended, and of a shell that ran such a process. */
  private static final int KILLED = 128 + Child.KILL;

  private final MemoryMonitor monitor;
  private final Allocation taken;
  private @Nullable WatchedCommand watched;
  private boolean closed;

  WatchedAllocation(MemoryMonitor monitor, Allocation taken) {
    this.monitor = monitor;
    this.taken = taken;
  }

  /** An attempt's failure for lack of memory. */
  public record MemoryFailure(Kind kind, int exitCode, String error) {}

  /** Returns what the command may use. An amount of 0 is not stated. */
  public Size size() {
    return taken.size();
  }

  /** Returns the variables that restrict the command to its GPUs. */
  public Map<String, String> variables() {
    return taken.variables();
  }

  /** Returns true if the command's memory is limited. */
  public boolean limitsMemory() {
    return size().memoryBytes() > 0;
  }

  /** Starts to measure the memory of a command that has just started, and to enforce its limit. */
  public void watch(Child process) {
    stopWatching();
    watched = monitor.watch(process, size().memoryBytes());
  }

  /** Returns what the command has used. Its CPU time is known only once it has been reaped. */
  public ResourceUsage usage() {
    return watched == null ? ResourceUsage.UNKNOWN : watched.usage();
  }

  /**
   * Returns the failure to report if the command, which has ended, was killed for memory. Otherwise
   * returns null.
   *
   * @param signalled whether the worker has signalled the command for another reason
   */
  public @Nullable MemoryFailure memoryFailure(int exitCode, boolean signalled) {
    WatchedCommand command = watched;
    Enclosure enclosure = command == null ? null : command.process.enclosure();
    boolean killedByEngine =
        enclosure != null && enclosure.limitsMemory() && exitCode == KILLED && !signalled;
    if (killedByEngine || (command != null && command.exceededLimit())) {
      return outOfMemory("it used more than " + MemorySize.text(size().memoryBytes()));
    }
    if (command == null
        || exitCode != KILLED
        || signalled
        || !monitor.kernelHasJustKilled(command)) {
      return null;
    }
    long peak = Math.max(0, command.usage().peakMemoryBytes());
    boolean withinLimit = !limitsMemory() || peak <= size().memoryBytes();
    return withinLimit && monitor.largestBeside(command) > peak
        ? new MemoryFailure(
            Kind.REFUNDED, KILLED, "the kernel killed it when a larger item used up the memory")
        : outOfMemory("the kernel killed it" + monitor.limitNote());
  }

  private static MemoryFailure outOfMemory(String how) {
    return new MemoryFailure(Kind.FAILED, KILLED, FailedAttempt.OUT_OF_MEMORY + ": " + how);
  }

  private void stopWatching() {
    if (watched != null) {
      monitor.forget(watched);
    }
  }

  @Override
  public void close() {
    if (!closed) {
      closed = true;
      stopWatching();
      taken.close();
    }
  }
}
