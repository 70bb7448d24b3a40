/**
 * Stores applied objects and worker records in Redis. Each read or change is one atomic Lua script.
 */
@NullMarked
package io.gleaner.coordinator.service.redis;

import org.jspecify.annotations.NullMarked;
