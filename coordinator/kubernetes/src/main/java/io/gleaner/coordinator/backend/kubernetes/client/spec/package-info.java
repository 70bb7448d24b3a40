/** Builds the objects that Gleaner creates, and fits them to what a namespace admits. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.spec;

import org.jspecify.annotations.NullMarked;
