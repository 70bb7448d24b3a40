/** Sets up one worker for one Job, whether in a process of its own or in another program. */
@NullMarked
package io.gleaner.worker.setup;

import org.jspecify.annotations.NullMarked;
