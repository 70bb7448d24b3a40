package io.gleaner.coordinator.plan;

import java.util.List;
import java.util.OptionalLong;
import java.util.function.BooleanSupplier;

/**
 * The files of one item as they are now.
 *
 * @param output the version of the output, or empty if it is missing or the Job has none
 * @param outputIsNewer whether the output is up to date with the visible inputs, as make would
 *     judge it
 */
public record FileState(
    List<Input> inputs, boolean wantsOutput, OptionalLong output, BooleanSupplier outputIsNewer) {
  /**
   * A declared input.
   *
   * @param name the fingerprint of its name
   * @param version its version, or empty if it is missing or unreadable
   * @param modifiedAt when it was last modified, in milliseconds since the epoch
   * @param isOutput whether it is also the item's output
   */
  public record Input(long name, OptionalLong version, long modifiedAt, boolean isOutput) {
    /** Creates an input that is not the item's output. */
    public Input(long name, OptionalLong version, long modifiedAt) {
      this(name, version, modifiedAt, /* isOutput= */ false);
    }

    /** Returns whether this input is the item's output, and has the version that the item wrote. */
    public boolean isOutputWith(long written) {
      return isOutput && version.equals(OptionalLong.of(written));
    }
  }

  /** Returns whether an input is missing or unreadable. */
  public boolean lacksInput() {
    for (Input input : inputs) {
      if (input.version.isEmpty()) {
        return true;
      }
    }
    return false;
  }
}
