/**
 * The snapshot of a Job that the page, the report and the terminal all show. It consists of pure
 * values, derived in bounded memory from the ledger and the collected results.
 */
@NullMarked
package io.gleaner.coordinator.watch.statistics;

import org.jspecify.annotations.NullMarked;
