/**
 * Append-only files that survive a crash: synced data is kept, and a partly written last record is
 * removed.
 */
@NullMarked
package io.gleaner.coordinator.durable;

import org.jspecify.annotations.NullMarked;
