package io.gleaner.worker.runtime;

/**
 * How a worker uses its slots.
 *
 * @param size the number of slots in which items may start
 * @param busy the number of running handlers, which exceeds {@code size} for a while after a resize
 * @param peak the highest value of {@code busy} since the previous reading
 */
public record SlotUse(int size, int busy, int peak) {}
