/** The commands that inspect or retry an existing Job. */
@NullMarked
package io.gleaner.coordinator.cli.manage;

import org.jspecify.annotations.NullMarked;
