package io.gleaner.coordinator.job.sources;

/** A source that differs from the one with which some of a Job's results were made. */
public record SourceChange(Role role, String name) {}
