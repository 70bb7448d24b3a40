package io.gleaner.coordinator.concurrent;

import java.util.List;
import java.util.function.Function;

/** Applies a quick, thread-safe function to many values on several cores. */
public final class ParallelMap {
  /** Fewer values are not worth waking another thread. */
  private static final int MIN_VALUES = 256;

  private ParallelMap() {}

  /** Returns the function's results in the order of the values. */
  public static <T, R> List<R> apply(List<T> values, Function<T, R> function) {
    return (values.size() < MIN_VALUES ? values.stream() : values.parallelStream())
        .map(function)
        .toList();
  }
}
