/** Keeps a run's Redis in the cluster, with the worker program that pods fetch from it. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.redis;

import org.jspecify.annotations.NullMarked;
