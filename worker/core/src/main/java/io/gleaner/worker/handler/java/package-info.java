/** Loads the user's Java handlers and runs them on threads of the worker's process. */
@NullMarked
package io.gleaner.worker.handler.java;

import org.jspecify.annotations.NullMarked;
