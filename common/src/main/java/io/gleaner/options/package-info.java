/**
 * The settings of a Job, which {@link io.gleaner.options.JobSettings} declares, and the
 * command-line options that are shared by the worker and the commands that start workers.
 */
@NullMarked
package io.gleaner.options;

import org.jspecify.annotations.NullMarked;
