/** Runs the examples of the manual and the help texts. */
@NullMarked
package io.gleaner.faults.examples;

import org.jspecify.annotations.NullMarked;
