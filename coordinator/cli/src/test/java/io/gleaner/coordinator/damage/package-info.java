/** Damages each entry of a Job's state folder, and judges what the commands do afterwards. */
@NullMarked
package io.gleaner.coordinator.damage;

import org.jspecify.annotations.NullMarked;
