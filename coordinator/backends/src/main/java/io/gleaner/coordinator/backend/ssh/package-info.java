/**
 * Runs workers on hosts that are reached with the user's own ssh.
 *
 * <p>A {@code HostConnector} keeps one connection to each host: it logs in ({@code Logins}),
 * installs the program ({@code Bootstrap}) and talks to the agent ({@code AgentConnection}). The
 * {@code HostPool} divides the slots among the hosts that are up, and each host's {@code
 * HostWorkers} starts workers for them.
 */
@NullMarked
package io.gleaner.coordinator.backend.ssh;

import org.jspecify.annotations.NullMarked;
