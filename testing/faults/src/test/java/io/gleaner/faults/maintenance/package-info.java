/** Tests that a running Job survives the routine maintenance of its servers. */
@NullMarked
package io.gleaner.faults.maintenance;

import org.jspecify.annotations.NullMarked;
