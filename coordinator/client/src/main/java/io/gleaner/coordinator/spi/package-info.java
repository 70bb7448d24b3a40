/**
 * What the public API hands to the code that starts, fills and attaches to Jobs. That code is in
 * gleaner-api, which a service need not have. Nothing here is for users.
 */
@NullMarked
package io.gleaner.coordinator.spi;

import org.jspecify.annotations.NullMarked;
