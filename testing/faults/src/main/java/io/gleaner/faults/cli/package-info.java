/** The command line of {@code testing/soak}. */
@NullMarked
package io.gleaner.faults.cli;

import org.jspecify.annotations.NullMarked;
