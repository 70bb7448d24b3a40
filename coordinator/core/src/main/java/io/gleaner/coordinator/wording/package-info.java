/** Words for counts, times and reasons in messages. */
@NullMarked
package io.gleaner.coordinator.wording;

import org.jspecify.annotations.NullMarked;
