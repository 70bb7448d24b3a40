/**
 * The CronJob controller: pure functions that parse schedules and decide which Jobs a CronJob
 * creates and deletes.
 */
@NullMarked
package io.gleaner.coordinator.controller.cronjob;

import org.jspecify.annotations.NullMarked;
