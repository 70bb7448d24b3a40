package io.gleaner.coordinator.launch;

import java.util.List;

/**
 * Workers on other machines that may have outlived their run. A backend notes them in the Job's
 * state folder before it starts them, and removes the note when they have ended. Any later process
 * can therefore stop them, whatever its own backend and options are.
 */
public interface Leftover {
  /** Returns where the workers are, as in "on lab1". */
  String place();

  /** Returns the ids of the workers. */
  List<String> workers();

  /**
   * Stops the workers without letting their items finish, and removes their note. It returns within
   * a bounded time, and may be called again after a failure.
   *
   * @throws GleanerException unless the workers and their commands are certainly gone; the message
   *     says why, and a transient error means that another try may help
   */
  void stop();

  /** Removes the note of workers that hold no lease any more, if they end by themselves. */
  default void forget() {}
}
