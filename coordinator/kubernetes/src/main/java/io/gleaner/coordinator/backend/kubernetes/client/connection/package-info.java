/** Reaches an API server and logs in to it: kubeconfigs, credentials, proxies and TLS. */
@NullMarked
package io.gleaner.coordinator.backend.kubernetes.client.connection;

import org.jspecify.annotations.NullMarked;
