/** Plays the generated histories that judge {@code --refresh} with the assembled program. */
@NullMarked
package io.gleaner.faults.history;

import org.jspecify.annotations.NullMarked;
