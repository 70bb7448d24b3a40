/** Tests {@code --container} with real engines. */
@NullMarked
package io.gleaner.faults.container;

import org.jspecify.annotations.NullMarked;
