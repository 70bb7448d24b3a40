/**
 * Validates a Job's JSON manifest, fills in its defaults and formats its status, as the Kubernetes
 * API server does. Nothing in this package performs I/O.
 */
@NullMarked
package io.gleaner.coordinator.controller.job.spec;

import org.jspecify.annotations.NullMarked;
