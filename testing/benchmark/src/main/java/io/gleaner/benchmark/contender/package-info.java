/** The workloads, and how Gleaner and its peers are run on them. */
@NullMarked
package io.gleaner.benchmark.contender;

import org.jspecify.annotations.NullMarked;
