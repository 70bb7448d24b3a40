/** Tests of the assembled program's commands and coordinator, started as a user starts them. */
@NullMarked
package io.gleaner.faults.control;

import org.jspecify.annotations.NullMarked;
