/** Lets workers and commands on other machines reach the embedded Redis over TLS. */
@NullMarked
package io.gleaner.coordinator.gateway;

import org.jspecify.annotations.NullMarked;
