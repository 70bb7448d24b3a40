/** Finds and reports the files that items leave in places that are thrown away. */
@NullMarked
package io.gleaner.worker.scratch;

import org.jspecify.annotations.NullMarked;
