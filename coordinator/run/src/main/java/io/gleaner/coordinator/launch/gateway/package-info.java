/** Lets workers on other machines reach the embedded Redis over TLS. */
@NullMarked
package io.gleaner.coordinator.launch.gateway;

import org.jspecify.annotations.NullMarked;
