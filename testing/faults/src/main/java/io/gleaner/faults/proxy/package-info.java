/** A TCP proxy whose connections can be reset, held back and healed. */
@NullMarked
package io.gleaner.faults.proxy;

import org.jspecify.annotations.NullMarked;
