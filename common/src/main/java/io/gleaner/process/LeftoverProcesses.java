package io.gleaner.process;

import io.gleaner.failure.GleanerException;
import io.gleaner.item.Bytes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/**
 * Kills the processes that a dead worker or command left running. They are recognized by an
 * inherited environment variable, such as {@code GLEANER_WORKER=<id>}. This ensures that a worker's
 * processes end before its leases do, and so before its items run again.
 */
public final class LeftoverProcesses {
  private static final String WORKER = "GLEANER_WORKER";
  private static final Duration KILL_TIMEOUT = Duration.ofSeconds(10);
  private static final long PAUSE_NANOS = 2_000_000;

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
   * how many were found. They may have forked meanwhile, so call this until it returns 0.
   */
  public static int killOnce(String name, String value) {
    Bytes variable = Bytes.utf8(name + "=" + value);
    // A ProcessHandle records the start time, so it never kills a new process that reused the pid
    // after the environment was read.
    List<ProcessHandle> found =
        ProcessHandle.allProcesses()
            .filter(process -> !process.equals(ProcessHandle.current()) && has(process, variable))
            .toList();
    found.forEach(ProcessHandle::destroyForcibly);
    return found.size();
  }

  private static boolean has(ProcessHandle process, Bytes variable) {
    Path environment = Path.of("/proc", String.valueOf(process.pid()), "environ");
    try {
      return RawArguments.split(Files.readAllBytes(environment)).contains(variable);
    } catch (IOException goneOrNotOurs) {
      return false;
    }
  }
}
