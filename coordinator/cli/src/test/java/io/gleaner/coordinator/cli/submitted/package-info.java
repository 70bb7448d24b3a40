/** The contract of submitted Jobs, for both sizes of list. */
@NullMarked
package io.gleaner.coordinator.cli.submitted;

import org.jspecify.annotations.NullMarked;
