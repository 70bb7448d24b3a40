/**
 * The plan and the record of a simulated user's session, and the promises that must hold for it.
 * This package does no I/O.
 */
@NullMarked
package io.gleaner.faults.session;

import org.jspecify.annotations.NullMarked;
