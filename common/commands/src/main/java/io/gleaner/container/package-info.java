/** Finds the container engines of a host, and pulls and identifies their images. */
@NullMarked
package io.gleaner.container;

import org.jspecify.annotations.NullMarked;
