package io.gleaner.faults.evidence;

/**
 * One line of the results file.
 *
 * @param index the item's index
 * @param done true if the item succeeded, false if it failed
 * @param uid the Job's uid
 * @param attempt the number of the committed attempt
 * @param worker the worker that committed it
 * @param token the attempt's fencing token as its handler printed it, or 0 if it printed none
 */
public record Result(int index, boolean done, String uid, int attempt, String worker, long token) {}
