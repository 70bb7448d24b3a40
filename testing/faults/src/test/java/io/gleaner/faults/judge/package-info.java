/** Judges a refresh by the files that a command really opens, without knowing Gleaner's rules. */
@NullMarked
package io.gleaner.faults.judge;

import org.jspecify.annotations.NullMarked;
