/**
 * The embedded Redis that a run starts when no servers are configured. It listens on a loopback
 * port and keeps its data in the Job's state folder.
 */
@NullMarked
package io.gleaner.coordinator.embedded;

import org.jspecify.annotations.NullMarked;
