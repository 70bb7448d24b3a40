package io.gleaner.prepare;

import io.gleaner.jvm.DaemonThreads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;

/** Shows other processes and hosts that a file's owner lives, by renewing the file's time. */
final class Heartbeat implements AutoCloseable {
  private static final ScheduledExecutorService TIMER =
      Executors.newSingleThreadScheduledExecutor(DaemonThreads.named("cache-heartbeat"));

  private final ScheduledFuture<?> beats;

  private Heartbeat(ScheduledFuture<?> beats) {
    this.beats = beats;
  }

  static Heartbeat start(Path file, Duration interval) {
    long millis = interval.toMillis();
    return new Heartbeat(
        TIMER.scheduleWithFixedDelay(() -> beat(file), millis, millis, TimeUnit.MILLISECONDS));
  }

  /**
   * Overwrites the first byte of an existing file with a newline. A write takes its time from the
   * file server, so the clocks of the hosts need not agree.
   */
  static void beat(Path file) {
    try {
      Files.writeString(file, "\n", StandardOpenOption.WRITE);
    } catch (IOException e) {
      // A full disk may refuse the write and still accept a new time.
      file.toFile().setLastModified(System.currentTimeMillis());
    }
  }

  @Override
  public void close() {
    beats.cancel(false);
  }
}
