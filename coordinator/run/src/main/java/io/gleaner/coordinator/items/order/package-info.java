/** Sorts a Job's items by their weights, and stores that order. */
@NullMarked
package io.gleaner.coordinator.items.order;

import org.jspecify.annotations.NullMarked;
