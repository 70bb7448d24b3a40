/** Publishes a Job's items to its queue, and publishes them again if they are lost. */
@NullMarked
package io.gleaner.coordinator.items.fill;

import org.jspecify.annotations.NullMarked;
