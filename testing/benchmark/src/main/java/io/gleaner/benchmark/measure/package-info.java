/** The measures, and the statistics of their figures. This package does no I/O. */
@NullMarked
package io.gleaner.benchmark.measure;

import org.jspecify.annotations.NullMarked;
