package io.gleaner.coordinator.backend.ssh;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import java.util.function.IntUnaryOperator;

/**
 * Where and how a Job's workers run through SSH.
 *
 * @param remoteDir where Gleaner keeps its files on each host, or empty to choose a place there
 * @param setup a command for each host's login shell, or empty for none
 * @param maxWait how long the run goes on without any host
 * @param parallelism how many items run at once on all hosts together, if that is fixed
 * @param perHost turns a host's usual number of slots into the number that it gets, unless {@code
 *     parallelism} is fixed
 * @param fixedConcurrency whether a worker may run no more than the handler's number of items
 * @param backoffLimit how many workers may fail on one host before it is left out
 */
public record SshSettings(
    List<SshHost> hosts,
    String remoteDir,
    String setup,
    Duration maxWait,
    OptionalInt parallelism,
    IntUnaryOperator perHost,
    boolean fixedConcurrency,
    int backoffLimit) {
  /** The default of {@link #maxWait}, which is enough for most machines to restart. */
  public static final Duration DEFAULT_MAX_WAIT = Duration.ofMinutes(5);
}
