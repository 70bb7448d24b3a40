/**
 * The command-line options and settings that are shared by the worker and the commands that start
 * workers.
 */
@NullMarked
package io.gleaner.options;

import org.jspecify.annotations.NullMarked;
