/**
 * Handlers that run external programs: either one command per item, or one long-running program per
 * slot.
 */
@NullMarked
package io.gleaner.worker.handler.exec;

import org.jspecify.annotations.NullMarked;
