/** Moves files through a Job's streams of bytes. */
@NullMarked
package io.gleaner.stream;

import org.jspecify.annotations.NullMarked;
