/** Collects what a worker's attempts print, and stores it without making them wait. */
@NullMarked
package io.gleaner.worker.itemlog;

import org.jspecify.annotations.NullMarked;
