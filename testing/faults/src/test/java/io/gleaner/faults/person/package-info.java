/** Runs simulated user sessions on the assembled program. */
@NullMarked
package io.gleaner.faults.person;

import org.jspecify.annotations.NullMarked;
