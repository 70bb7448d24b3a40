/** Keeps the pods of a run: it creates, replaces, scales and deletes them. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.pool;

import org.jspecify.annotations.NullMarked;
