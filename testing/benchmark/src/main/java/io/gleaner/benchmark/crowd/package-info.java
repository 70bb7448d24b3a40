/** The code that runs inside the measured workers. */
@NullMarked
package io.gleaner.benchmark.crowd;

import org.jspecify.annotations.NullMarked;
