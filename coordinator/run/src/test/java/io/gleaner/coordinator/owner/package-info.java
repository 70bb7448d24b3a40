@NullMarked
package io.gleaner.coordinator.owner;

import org.jspecify.annotations.NullMarked;
