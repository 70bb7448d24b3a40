/** Tests of handlers. */
@NullMarked
package io.gleaner.worker.handler.posix;

import org.jspecify.annotations.NullMarked;
