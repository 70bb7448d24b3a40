package io.gleaner.worker.resources;

import io.gleaner.item.Size;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The resources that one item, or one process of a stream handler, has taken. Closing gives them
 * back. Only one thread at a time may use an instance.
 */
public final class Allocation implements AutoCloseable {
  private final Size size;
  private final Map<String, String> variables;
  private @Nullable Runnable release;

  Allocation(Size size, Map<String, String> variables, Runnable release) {
    this.size = size;
    this.variables = variables;
    this.release = release;
  }

  /** Returns what the item may use. An amount of 0 is not stated. */
  public Size size() {
    return size;
  }

  /** Returns the variables that restrict a command to its GPUs. */
  public Map<String, String> variables() {
    return variables;
  }

  @Override
  public void close() {
    if (release != null) {
      release.run();
      release = null;
    }
  }
}
