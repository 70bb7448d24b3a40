/** The interface for starting workers. Each backend has a package below this one. */
@NullMarked
package io.gleaner.coordinator.backend;

import org.jspecify.annotations.NullMarked;
