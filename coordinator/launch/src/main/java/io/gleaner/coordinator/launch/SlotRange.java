package io.gleaner.coordinator.launch;

import io.gleaner.settings.HandlerSettings;
import java.util.ArrayList;
import java.util.List;

/**
 * The slots of one worker of a run.
 *
 * @param position the worker's place in the run, from 0; a replacement takes the position of the
 *     worker that it replaces
 * @param first the number of its first slot; slots are numbered from 1 across all workers
 * @param size how many slots it has
 */
public record SlotRange(int position, int first, int size) {
  /** Returns the options of {@code gleaner worker} for a worker with these slots. */
  public List<String> workerOptions(HandlerSettings handler) {
    List<String> options = new ArrayList<>(handler.withConcurrency(size).workerOptions());
    options.add("--first-slot=" + first);
    return options;
  }
}
