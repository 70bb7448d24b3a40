/** The commands that inspect or retry an existing Job. */
@NullMarked
package io.gleaner.coordinator.cli.jobs;

import org.jspecify.annotations.NullMarked;
