/** Runs Jobs under faults and collects their evidence. */
@NullMarked
package io.gleaner.faults.run;

import org.jspecify.annotations.NullMarked;
