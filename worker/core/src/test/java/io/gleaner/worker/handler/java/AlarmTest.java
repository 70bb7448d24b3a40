package io.gleaner.worker.handler.java;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class AlarmTest {
  @Test
  void a_pause_postpones_the_alarm() {
    long pause = Duration.ofMillis(200).toNanos();
    AtomicLong paused = new AtomicLong();
    CompletableFuture<Long> rang = new CompletableFuture<>();
    ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
    long began = System.nanoTime();

    try (Alarm alarm =
        Alarm.set(
            timer,
            () -> paused.getAndSet(pause),
            Duration.ofMillis(1),
            () -> rang.complete(System.nanoTime()))) {
      assertThat(rang.join() - began).isGreaterThan(pause);
    } finally {
      timer.shutdown();
    }
  }
}
