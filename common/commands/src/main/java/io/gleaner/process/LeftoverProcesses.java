package io.gleaner.process;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import io.gleaner.platform.RawArguments;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills the processes that a dead worker or command left running. They are recognized by an
 * inherited environment variable, such as {@code GLEANER_WORKER=<id>}. A launcher does this before
 * it ends a worker's leases. A command that has been forked but has not yet called exec lacks the
 * variable, and is left to the worker's guard.
 */
public final class LeftoverProcesses {
  private static final String WORKER = "GLEANER_WORKER";
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
  private static final Duration EXEC_TIMEOUT = Duration.ofSeconds(3);
  private static final long PAUSE_NANOS = 2_000_000;

  /** False on emulations of Linux such as gVisor, where every process seems to be in an exec. */
  private static final boolean CAN_DETECT_EXEC =
      environmentSize(ProcessHandle.current().pid()) >= 0;

  private LeftoverProcesses() {}

  /**
   * Removes a worker's containers, sends SIGKILL to all its processes, except the current process,
   * and repeats until none is left. Finds no processes on a system without /proc. Other users'
   * processes are found only when running as root.
   *
   * @return the largest number of processes found in one pass
   * @throws GleanerException a transient error, if some processes are still alive after 10 seconds
   */
  public static int kill(String workerId) {
    if (!new ContainerControl(workerId).run("REMOVE", "")) {
      throw GleanerException.unreachable(
          "the containers of worker " + workerId + " cannot be removed", null);
    }
    long startedAt = System.nanoTime();
    int maxFound = 0;
    for (int left = killOnce(WORKER, workerId); left > 0; left = killOnce(WORKER, workerId)) {
      maxFound = Math.max(maxFound, left);
      if (System.nanoTime() - startedAt > KILL_TIMEOUT.toNanos()) {
        throw GleanerException.unreachable(
            left + " processes of worker " + workerId + " are still running after SIGKILL", null);
      }
      LockSupport.parkNanos(PAUSE_NANOS);
    }
    return maxFound;
  }

  /**
   * Sends SIGKILL to every other process whose environment contains {@code name=value}, and returns
   * how many were found. They may have forked meanwhile, so call this until it returns 0. Waits up
   * to three seconds in all for processes whose environment an exec is replacing.
   */
  public static int killOnce(String name, String value) {
    Bytes variable = Bytes.utf8(name + "=" + value);
    long deadline = System.nanoTime() + (CAN_DETECT_EXEC ? EXEC_TIMEOUT.toNanos() : 0);
    int found = 0;
    // A ProcessHandle records the start time, so it never kills a new process that reused the pid
    // after the environment was read.
    for (ProcessHandle process : ProcessHandle.allProcesses().toList()) {
      if (!process.equals(ProcessHandle.current()) && has(process.pid(), variable, deadline)) {
        process.destroyForcibly();
        found++;
      }
    }
    return found;
  }

  private static boolean has(long pid, Bytes variable, long deadline) {
    try {
      while (true) {
        byte[] read = Files.readAllBytes(Path.of("/proc", String.valueOf(pid), "environ"));
        if (RawArguments.split(read).contains(variable)) {
          return true;
        }
        // An exec hides the environment, or cuts it short while it is being read.
        long size = environmentSize(pid);
        if ((size >= 0 && size <= read.length) || System.nanoTime() - deadline >= 0) {
          return false;
        }
        LockSupport.parkNanos(PAUSE_NANOS);
      }
    } catch (IOException goneOrNotOurs) {
      return false;
    }
  }

  private static long environmentSize(long pid) {
    return ProcessStat.of(pid).map(ProcessStat::environmentSize).orElse(0L);
  }
}
