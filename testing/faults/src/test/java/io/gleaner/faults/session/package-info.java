/** Tests the checks of sessions with constructed evidence. */
@NullMarked
package io.gleaner.faults.session;

import org.jspecify.annotations.NullMarked;
