/** Brings Jobs to a standstill on real servers, and checks what every observer says. */
@NullMarked
package io.gleaner.coordinator.cli.standstill;

import org.jspecify.annotations.NullMarked;
