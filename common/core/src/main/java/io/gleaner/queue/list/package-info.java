/** Delivers the items of a Job whose list is in the ledger, as a queue would. */
@NullMarked
package io.gleaner.queue.list;

import org.jspecify.annotations.NullMarked;
