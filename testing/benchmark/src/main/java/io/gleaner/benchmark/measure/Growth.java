package io.gleaner.benchmark.measure;

/** A figure at an ordinary size, and at {@link ClientCall#GROWTH} times that size. */
public record Growth(String work, double ordinary, double larger) {}
