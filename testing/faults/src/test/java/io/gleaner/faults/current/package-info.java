/** Judges whether a refresh notices everything that counts, and nothing else. */
@NullMarked
package io.gleaner.faults.current;

import org.jspecify.annotations.NullMarked;
