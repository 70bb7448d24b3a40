package io.gleaner.coordinator.cli.monitor;

import java.util.List;

/**
 * What the monitor knows at one moment.
 *
 * @param jobs all Jobs; during an outage of the ledger, as they were last seen
 * @param readAt when the Jobs were last read, in milliseconds since the epoch, or 0 if never
 * @param ledgerError why the ledger cannot be read; empty if it can
 * @param brokerError why the broker cannot be reached; empty if it can
 */
record Snapshot(List<MonitoredJob> jobs, long readAt, String ledgerError, String brokerError) {}
