package io.gleaner.api;

import io.gleaner.worker.handler.WorkContext;
import io.gleaner.worker.handler.WorkHandler;
import org.jspecify.annotations.Nullable;

/**
 * Processes items that are JSON, such as records. The rules of {@link WorkHandler} apply.
 *
 * <p>In a submitted Job, an item that does not fit the type is a failed attempt, so that a newer
 * replica can get it. {@link Jackson2Conversion} has the rules. In other Jobs, such an item fails
 * without a retry, and members that the type lacks are ignored.
 *
 * @param <T> the type of the items
 */
@FunctionalInterface
public interface JsonHandler<T> {
  /**
   * Processes one item.
   *
   * @param context describes the attempt
   * @param item the parsed item
   * @return the item's result, which is stored as a line of JSON, or null for an empty result
   * @throws Exception to fail this attempt
   */
  @Nullable Object handle(WorkContext context, T item) throws Exception;
}
