/** What all commands share: streams, server options and the handling of signals. */
@NullMarked
package io.gleaner.coordinator.cli.context;

import org.jspecify.annotations.NullMarked;
