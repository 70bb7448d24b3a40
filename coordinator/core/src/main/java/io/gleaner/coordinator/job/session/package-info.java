/** One process's access to a Job: its ledger, its queue and its files. */
@NullMarked
package io.gleaner.coordinator.job.session;

import org.jspecify.annotations.NullMarked;
