/** {@code gleaner monitor}: one web page and one set of metrics for all Jobs on the servers. */
@NullMarked
package io.gleaner.coordinator.cli.monitor;

import org.jspecify.annotations.NullMarked;
