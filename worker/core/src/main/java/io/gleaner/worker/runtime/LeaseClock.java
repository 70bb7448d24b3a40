package io.gleaner.worker.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.OptionalLong;

/**
 * A monotonic clock that also counts the time for which the machine was suspended, because leases
 * expire meanwhile. On Linux, {@link System#nanoTime} leaves that time out, and the uptime does
 * not.
 */
final class LeaseClock {
  static final LeaseClock SYSTEM = new LeaseClock(Path.of("/proc/uptime"));

  /** The uptime is read at most this often, and smaller differences are taken for noise. */
  private static final long RESOLUTION_MILLIS = 500;

  private final Path uptime;
  private final OptionalLong bootedAt;
  private volatile long suspendedMillis;
  private long readAt;

  LeaseClock(Path uptime) {
    this.uptime = uptime;
    long now = awakeMillis();
    this.bootedAt = uptimeMillis(uptime).stream().map(up -> now - up).findAny();
    this.readAt = now - RESOLUTION_MILLIS;
  }

  long millis() {
    return awakeMillis() + suspendedMillis;
  }

  /** Adds the time for which the machine was suspended since the last call. */
  synchronized void catchUp() {
    if (bootedAt.isEmpty() || awakeMillis() - readAt < RESOLUTION_MILLIS) {
      return;
    }
    // In this order, a delay between the two readings cannot look like a suspension.
    long up = uptimeMillis(uptime).orElse(0);
    readAt = awakeMillis();
    long missed = bootedAt.getAsLong() + up - readAt;
    if (missed > suspendedMillis + RESOLUTION_MILLIS) {
      suspendedMillis = missed;
    }
  }

  private static long awakeMillis() {
    return Math.floorDiv(System.nanoTime(), 1_000_000);
  }

  private static OptionalLong uptimeMillis(Path file) {
    try {
      return OptionalLong.of(
          (long) (1000 * Double.parseDouble(Files.readString(file).split(" ", 2)[0])));
    } catch (IOException | NumberFormatException e) {
      return OptionalLong.empty();
    }
  }
}
