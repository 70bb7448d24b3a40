/** Policies for retrying failed items and for reconnecting to servers. */
@NullMarked
package io.gleaner.retry;

import org.jspecify.annotations.NullMarked;
