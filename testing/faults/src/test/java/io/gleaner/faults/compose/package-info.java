/** Runs whole Jobs under docker compose, on images of the assembled distribution. */
@NullMarked
package io.gleaner.faults.compose;

import org.jspecify.annotations.NullMarked;
