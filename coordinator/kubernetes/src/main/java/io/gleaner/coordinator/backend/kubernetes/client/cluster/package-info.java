/** Makes the requests that create, inspect and delete Jobs in one namespace. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.cluster;

import org.jspecify.annotations.NullMarked;
