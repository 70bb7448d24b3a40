package io.gleaner.worker.setup;

import io.gleaner.settings.HandlerSettings;
import java.util.function.Consumer;

/** A handler that has been selected from the user's options but has not been opened yet. */
public interface HandlerChoice {
  /** Starts what must be running before the handler of this worker is opened. */
  HandlerSetup begin(WorkerRun run);

  /** Returns whether the handler is an object of the Java program in which the worker runs. */
  boolean isHosted();

  /**
   * Returns how many of these slots the limits of the process allow, and warns if that is fewer.
   */
  default int slotsWithinLimits(HandlerSettings settings, int slots, Consumer<String> warning) {
    return slots;
  }
}
