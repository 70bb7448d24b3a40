package io.gleaner.coordinator.applied.objects;

/** Identifies an object by kind and name. At most one stored object has a given key. */
public record ObjectKey(Kind kind, String name) {
  /** Returns the key in kubectl's notation, such as {@code job.batch/pi}. */
  @Override
  public String toString() {
    return kind.inGroup(kind.singular()) + "/" + name;
  }
}
