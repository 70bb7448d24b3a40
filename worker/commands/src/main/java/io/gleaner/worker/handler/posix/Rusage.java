package io.gleaner.worker.handler.posix;

import com.sun.jna.Memory;
import com.sun.jna.Pointer;
import io.gleaner.ledger.ResourceUsage;

/** Reads the {@code struct rusage} that wait4(2) fills in for a child. */
final class Rusage {
  static final int SIZE = 144;

  private static final int USER_TIME = 0;
  private static final int SYSTEM_TIME = 16;
  private static final int MAX_RSS = 32;
  private static final int RUSAGE_SELF = 0;

  /** Covers the imprecision of the kernel's counts of resident pages. */
  private static final long MARGIN_BYTES = 4 << 20;

  /** The worker's own peak memory, when it was last read. */
  private static volatile long ownPeak;

  private Rusage() {}

  static ResourceUsage ofChild(Pointer usage) {
    long micros = micros(usage, USER_TIME) + micros(usage, SYSTEM_TIME);
    long peak = peak(usage);
    return new ResourceUsage(Libc.MACOS || exceedsOwnPeak(peak) ? peak : -1, (micros + 500) / 1000);
  }

  /**
   * On Linux a child inherits the worker's peak, because it runs in the worker's memory until it
   * calls exec. Only a higher figure is the child's own.
   */
  private static boolean exceedsOwnPeak(long peak) {
    if (peak > ownPeak + MARGIN_BYTES) {
      try (Memory own = new Memory(SIZE)) {
        ownPeak = Libc.getrusage(RUSAGE_SELF, own) == 0 ? peak(own) : peak;
      }
    }
    return peak > ownPeak + MARGIN_BYTES;
  }

  private static long peak(Pointer usage) {
    return usage.getLong(MAX_RSS) * (Libc.MACOS ? 1 : 1024);
  }

  private static long micros(Pointer usage, int timeval) {
    return usage.getLong(timeval) * 1_000_000 + usage.getInt(timeval + Long.BYTES);
  }
}
