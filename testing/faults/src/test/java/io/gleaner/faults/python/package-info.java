/** Runs the tests of the Python package against the assembled program. */
@NullMarked
package io.gleaner.faults.python;

import org.jspecify.annotations.NullMarked;
