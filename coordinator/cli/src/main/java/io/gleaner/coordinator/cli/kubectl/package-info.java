/** The commands for applied objects, modelled on kubectl. */
@NullMarked
package io.gleaner.coordinator.cli.kubectl;

import org.jspecify.annotations.NullMarked;
