package io.gleaner.worker.setup;

import io.gleaner.config.LocalWorkers;
import io.gleaner.disk.AttemptFolder;
import org.jspecify.annotations.Nullable;

/**
 * Where a worker runs, and how it relates to the process that has started it.
 *
 * @param firstSlot the slot number that handlers see for this worker's first slot
 * @param launched true if a coordinator started this worker, and reports lost servers once for all
 *     its workers
 * @param attempts the coordinator's folder for the streams of attempts, or null if it is on another
 *     machine
 * @param local where the worker records itself if it runs beside its run and dies with it, or else
 *     null
 * @param suspendable whether a batch system may suspend the worker together with its commands
 */
public record WorkerPlace(
    String host,
    int firstSlot,
    boolean launched,
    @Nullable AttemptFolder attempts,
    @Nullable LocalWorkers local,
    boolean suspendable) {}
