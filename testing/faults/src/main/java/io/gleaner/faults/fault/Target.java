package io.gleaner.faults.fault;

/**
 * A process that a fault may hit.
 *
 * @param id the worker's id, or the harness's own name for a coordinator
 */
public record Target(String id, long pid) {}
