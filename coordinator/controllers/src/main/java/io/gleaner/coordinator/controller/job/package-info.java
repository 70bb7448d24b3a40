/** The Job controller: pure functions that decide which of a Job's workers to start and stop. */
@NullMarked
package io.gleaner.coordinator.controller.job;

import org.jspecify.annotations.NullMarked;
