/**
 * Performs the effects that the worker's state machine decides on, and reports their results back
 * to it as events.
 */
@NullMarked
package io.gleaner.worker.runtime;

import org.jspecify.annotations.NullMarked;
