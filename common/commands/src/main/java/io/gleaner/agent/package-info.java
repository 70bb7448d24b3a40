/**
 * The agent that starts workers on a host which is reached through SSH, and the protocol between it
 * and the coordinator. Both ends always run the same build, so the protocol has no version.
 */
@NullMarked
package io.gleaner.agent;

import org.jspecify.annotations.NullMarked;
