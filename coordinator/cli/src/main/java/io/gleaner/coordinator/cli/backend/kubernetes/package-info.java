/** The options for workers that run as Kubernetes pods. */
@NullMarked
package io.gleaner.coordinator.cli.backend.kubernetes;

import org.jspecify.annotations.NullMarked;
