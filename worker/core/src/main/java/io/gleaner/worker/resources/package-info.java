/** Hands out a machine's CPUs, memory and GPUs to running items, and watches their memory. */
@NullMarked
package io.gleaner.worker.resources;

import org.jspecify.annotations.NullMarked;
