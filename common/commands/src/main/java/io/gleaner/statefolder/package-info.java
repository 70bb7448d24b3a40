/** A Job's state folder: its place, and the files that it may contain. */
@NullMarked
package io.gleaner.statefolder;

import org.jspecify.annotations.NullMarked;
