package io.gleaner.coordinator.backend.slurm.request;

import io.gleaner.coordinator.launch.SlotRange;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The slots and the size of one worker.
 *
 * @param shape null if all items have the same needs, so that the size follows from the slots
 */
public record WorkerPlan(SlotRange range, @Nullable Shape shape) {
  /** Returns how many items at once the worker is sized for. */
  public int items() {
    return shape == null ? range.size() : shape.items();
  }

  /** Returns the shape of a worker whose items differ in their needs. */
  public Shape requireShape() {
    return Objects.requireNonNull(shape);
  }
}
