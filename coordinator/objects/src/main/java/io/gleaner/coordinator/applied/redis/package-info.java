/**
 * Stores applied objects and worker records in Redis. Each read or change is one atomic Lua script.
 */
@NullMarked
package io.gleaner.coordinator.applied.redis;

import org.jspecify.annotations.NullMarked;
