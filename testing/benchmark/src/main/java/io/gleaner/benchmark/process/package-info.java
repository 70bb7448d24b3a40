/** Starts the measured programs, and reads the load of the machine from /proc. */
@NullMarked
package io.gleaner.benchmark.process;

import org.jspecify.annotations.NullMarked;
