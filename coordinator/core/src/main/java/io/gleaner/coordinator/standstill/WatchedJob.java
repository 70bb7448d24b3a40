package io.gleaner.coordinator.standstill;

import io.gleaner.ledger.JobSummary;
import java.util.Optional;

/** A Job's latest state, and why it stands still if it does. */
public record WatchedJob(JobSummary summary, Optional<Standstill> standstill) {}
