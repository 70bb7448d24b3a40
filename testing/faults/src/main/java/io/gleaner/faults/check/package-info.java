/** The invariants of a run. Each is a pure function of the recorded evidence. */
@NullMarked
package io.gleaner.faults.check;

import org.jspecify.annotations.NullMarked;
