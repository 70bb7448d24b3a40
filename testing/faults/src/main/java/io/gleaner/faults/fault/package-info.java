/** The kinds of fault, one in each file. */
@NullMarked
package io.gleaner.faults.fault;

import org.jspecify.annotations.NullMarked;
