/** What the ledger stores about a Job: its rules, and the parameters by which it is recognized. */
@NullMarked
package io.gleaner.coordinator.job.policy;

import org.jspecify.annotations.NullMarked;
