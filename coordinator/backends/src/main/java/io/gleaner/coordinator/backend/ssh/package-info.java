/**
 * Runs workers on hosts that are reached with the user's own ssh.
 *
 * <p>A {@code HostConnector} keeps one connection to each host: it logs in ({@code Logins}),
 * installs the program ({@code Bootstrap}) and talks to the agent ({@code AgentConnection}). The
 * {@code HostPool} divides the slots among the hosts that are up, and each host's {@code
 * HostWorkers} starts workers for them.
 *
 * <p>A resumed run adopts the workers of an earlier run even if {@code -p}, {@code -j} or a host's
 * number of slots differs. They keep their earlier {@code --max-lease}. The run stops them if their
 * host is not listed any more, or if the command, its files, a setting of the workers or Gleaner
 * itself has changed.
 *
 * <p>Missing processes prove that a host's workers are gone only on Linux, and only on the same
 * machine. If one name leads to several machines, the run logs in up to eight times to find the one
 * with its workers. After that it uses another machine, and the old leases must expire.
 */
@NullMarked
package io.gleaner.coordinator.backend.ssh;

import org.jspecify.annotations.NullMarked;
