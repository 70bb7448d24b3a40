package io.gleaner.benchmark.measure;

/**
 * The elapsed time of one run of a program.
 *
 * @param stopped whether the program was stopped at its time limit, so that the time is only a
 *     lower bound
 */
public record Timing(double seconds, boolean stopped) {}
