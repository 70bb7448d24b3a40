package io.gleaner.coordinator.standstill;

import io.gleaner.ledger.JobSnapshot;
import java.util.Optional;

/** A Job's latest state, and why it stands still if it does. */
public record WatchedJob(JobSnapshot summary, Optional<StandstillReport> standstill) {}
