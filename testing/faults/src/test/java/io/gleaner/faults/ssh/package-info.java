/** Tests of the assembled program with workers on SSH hosts. */
@NullMarked
package io.gleaner.faults.ssh;

import org.jspecify.annotations.NullMarked;
