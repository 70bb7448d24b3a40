/** Parses and validates manifest files of Jobs, CronJobs, WorkQueueJobs, ConfigMaps and Secrets. */
@NullMarked
package io.gleaner.coordinator.applied.manifest;

import org.jspecify.annotations.NullMarked;
