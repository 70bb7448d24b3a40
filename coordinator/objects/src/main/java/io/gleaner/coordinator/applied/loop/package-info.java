/**
 * The long-running coordinator. It asks the reconcilers what the applied objects need, and starts
 * and stops workers and Jobs accordingly.
 */
@NullMarked
package io.gleaner.coordinator.applied.loop;

import org.jspecify.annotations.NullMarked;
