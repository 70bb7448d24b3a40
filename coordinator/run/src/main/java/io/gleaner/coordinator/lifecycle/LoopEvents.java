package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.concurrent.StopSignal;
import java.time.Duration;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/** Passes work from other threads to the thread of a {@link PollingLoop}. */
final class LoopEvents {
  private final StopSignal stop;
  private final LinkedBlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

  LoopEvents(StopSignal stop) {
    this.stop = stop;
  }

  /** Queues an event, which also ends the loop's wait. Any thread may call it. */
  void add(Runnable event) {
    events.add(event);
  }

  /**
   * Waits for an event from another thread or for the timeout, and handles all queued events.
   * Returns false if the run should stop.
   */
  boolean await(Duration timeout) {
    try {
      Runnable event = events.poll(timeout.toMillis(), TimeUnit.MILLISECONDS);
      while (event != null) {
        event.run();
        event = events.poll();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      stop.request();
    }
    return !stop.requested();
  }
}
