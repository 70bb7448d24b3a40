/**
 * The interfaces for running items: {@code WorkHandler}, which users implement in Java, and {@code
 * Handler}, which the worker calls.
 */
@NullMarked
package io.gleaner.worker.handler;

import org.jspecify.annotations.NullMarked;
