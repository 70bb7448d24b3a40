/** The records of a run: the journal, the results and the ledger. */
@NullMarked
package io.gleaner.faults.evidence;

import org.jspecify.annotations.NullMarked;
