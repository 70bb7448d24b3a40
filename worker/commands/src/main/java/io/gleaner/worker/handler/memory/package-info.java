/** Measures the memory of commands, and enforces their limits. */
@NullMarked
package io.gleaner.worker.handler.memory;

import org.jspecify.annotations.NullMarked;
