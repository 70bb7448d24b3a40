/** Takes an attempt's output, of any size, to where the coordinator can collect it. */
@NullMarked
package io.gleaner.worker.handler.output;

import org.jspecify.annotations.NullMarked;
