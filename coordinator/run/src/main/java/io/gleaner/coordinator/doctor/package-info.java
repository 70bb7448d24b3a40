/** Checks a machine and its servers for settings that harm Jobs, and says what to change. */
@NullMarked
package io.gleaner.coordinator.doctor;

import org.jspecify.annotations.NullMarked;
