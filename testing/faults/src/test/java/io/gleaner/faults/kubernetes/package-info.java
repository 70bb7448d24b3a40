/** Runs the shipped manifests on a real cluster. */
@NullMarked
package io.gleaner.faults.kubernetes;

import org.jspecify.annotations.NullMarked;
