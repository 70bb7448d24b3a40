/** Formats metrics for Prometheus and serves them over HTTP. */
@NullMarked
package io.gleaner.metrics;

import org.jspecify.annotations.NullMarked;
