/** The command-line options that the worker's and the coordinator's programs share. */
@NullMarked
package io.gleaner.options;

import org.jspecify.annotations.NullMarked;
