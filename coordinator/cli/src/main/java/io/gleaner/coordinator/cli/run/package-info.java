/** The commands that fill a Job and stay until its end: run and fill. */
@NullMarked
package io.gleaner.coordinator.cli.run;

import org.jspecify.annotations.NullMarked;
