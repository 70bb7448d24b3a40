/**
 * A pseudo-terminal with an interactive shell, into which tests type and whose screen they read.
 */
@NullMarked
package io.gleaner.faults.terminal;

import org.jspecify.annotations.NullMarked;
