/** The command line of {@code testing/bench}. */
@NullMarked
package io.gleaner.benchmark.cli;

import org.jspecify.annotations.NullMarked;
