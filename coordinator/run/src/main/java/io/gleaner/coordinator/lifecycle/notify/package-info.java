/** Notifies a command or a web server of the end of a Job. */
@NullMarked
package io.gleaner.coordinator.lifecycle.notify;

import org.jspecify.annotations.NullMarked;
