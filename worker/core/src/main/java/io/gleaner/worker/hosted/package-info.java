/** Workers that run on threads of another program. */
@NullMarked
package io.gleaner.worker.hosted;

import org.jspecify.annotations.NullMarked;
