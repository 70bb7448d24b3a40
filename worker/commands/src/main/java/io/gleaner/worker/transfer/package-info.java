/** Fetches the files of {@code --send} and {@code --send-input} from the coordinator. */
@NullMarked
package io.gleaner.worker.transfer;

import org.jspecify.annotations.NullMarked;
