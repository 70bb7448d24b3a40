/** Lets workers on other machines reach the embedded Redis over TLS. */
@NullMarked
package io.gleaner.coordinator.backend.slurm.gateway;

import org.jspecify.annotations.NullMarked;
