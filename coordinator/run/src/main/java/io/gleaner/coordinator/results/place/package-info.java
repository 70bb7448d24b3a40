/** Records in the ledger where a Job's results are collected. */
@NullMarked
package io.gleaner.coordinator.results.place;

import org.jspecify.annotations.NullMarked;
