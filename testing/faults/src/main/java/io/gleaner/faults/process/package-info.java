/** Inspects this machine's processes through /proc, runs commands and sends signals. */
@NullMarked
package io.gleaner.faults.process;

import org.jspecify.annotations.NullMarked;
