package io.gleaner.worker.handler.memory;

import static io.gleaner.platform.KernelFiles.field;

import io.gleaner.ledger.ResourceUsage;
import io.gleaner.platform.KernelFiles;
import io.gleaner.worker.handler.posix.Child;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * The memory of one command's processes, as sampled from /proc. The monitor's thread takes the
 * samples, and any thread may read the results.
 */
final class WatchedCommand {
  /** The shortest time between two samples. A command that ends sooner is never sampled. */
  static final long MIN_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

  private static final long MAX_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(1000);
  private static final long MAX_INTERVAL_UNDER_LIMIT_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  final Child process;
  final long startedAt = System.nanoTime();

  /** The limit in bytes, or 0 for none. */
  private final long limit;

  private long nextSampleAt = startedAt + MIN_INTERVAL_NANOS;
  private long previousTotal;
  private volatile long peak = -1;
  private volatile long latest;
  private volatile boolean exceededLimit;
  private volatile boolean startedStep;

  WatchedCommand(Child process, long limit) {
    this.process = process;
    this.limit = limit;
  }

  boolean isDue(long now) {
    return now - nextSampleAt >= 0;
  }

  /**
   * Measures the command's processes, and kills them if they exceed the limit. Pages of files do
   * not count towards the limit, because the kernel can drop them.
   */
  void sample(List<Integer> pids, long now) {
    long total = 0;
    long highest = peak;
    for (int pid : pids) {
      String status = read(pid, "status");
      if (status.startsWith("Name:\tsrun\n")) {
        startedStep = true;
      }
      highest = Math.max(highest, field(status, "VmHWM:").orElse(-1) << 10);
      total += bytes(status, "RssAnon:") + bytes(status, "RssShmem:") + bytes(status, "VmSwap:");
    }
    boolean several = pids.size() > 1;
    if (several && (total > highest || (limit > 0 && total > limit))) {
      total = Math.min(total, proportionalTotal(pids));
    }
    // Between vfork and exec, a child appears to have all of its parent's memory a second time.
    // So the total of several processes is believed only if two samples in a row reach it.
    long confirmed = several ? Math.min(total, previousTotal) : total;
    previousTotal = total;
    latest = total;
    peak = highest < 0 ? peak : Math.max(highest, confirmed);
    if (limit > 0 && confirmed > limit) {
      exceededLimit = true;
      process.killSession(pids);
    }
    long longest = limit > 0 ? MAX_INTERVAL_UNDER_LIMIT_NANOS : MAX_INTERVAL_NANOS;
    boolean suspect = limit > 0 && total > limit;
    nextSampleAt = suspect ? now : now + Math.min((now - startedAt) / 2, longest);
  }

  /** Adds up memory so that pages which several processes share count once. This is slow. */
  private static long proportionalTotal(List<Integer> pids) {
    long total = 0;
    for (int pid : pids) {
      String maps = read(pid, "smaps_rollup");
      if (maps.isEmpty()) {
        String status = read(pid, "status");
        total += bytes(status, "RssAnon:") + bytes(status, "RssShmem:") + bytes(status, "VmSwap:");
      } else {
        total += bytes(maps, "Pss:") - bytes(maps, "Pss_File:") + bytes(maps, "SwapPss:");
      }
    }
    return total;
  }

  private static String read(int pid, String file) {
    return KernelFiles.read(Path.of("/proc/" + pid + "/" + file));
  }

  private static long bytes(String text, String label) {
    return field(text, label).orElse(0) << 10;
  }

  /** Returns the memory that the latest sample found. */
  long latest() {
    return latest;
  }

  boolean exceededLimit() {
    return exceededLimit;
  }

  /**
   * Combines the samples with what the kernel reports about the command once it has been reaped.
   * The usage is unknown if the command has run {@code srun}, because Slurm starts the tasks of a
   * step outside the command's processes.
   */
  ResourceUsage usage() {
    if (startedStep) {
      return ResourceUsage.UNKNOWN;
    }
    ResourceUsage reaped = process.usage();
    return new ResourceUsage(Math.max(peak, reaped.peakMemoryBytes()), reaped.cpuMillis());
  }
}
