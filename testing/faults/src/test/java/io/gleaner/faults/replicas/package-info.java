/** Runs submitted Jobs on the replicas of a service, while replicas and servers fail. */
@NullMarked
package io.gleaner.faults.replicas;

import org.jspecify.annotations.NullMarked;
