/** The worker's decisions, as a pure function of its state, the latest events and the time. */
@NullMarked
package io.gleaner.worker.state;

import org.jspecify.annotations.NullMarked;
