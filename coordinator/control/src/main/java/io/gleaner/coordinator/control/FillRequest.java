package io.gleaner.coordinator.control;

import io.gleaner.coordinator.input.ItemFormat;
import io.gleaner.coordinator.input.KeyColumn;
import io.gleaner.coordinator.job.policy.JobParameters;
import io.gleaner.coordinator.job.policy.JobPolicy;
import io.gleaner.failure.FrontEnd;
import io.gleaner.ledger.LedgerSpec;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * What a fill asks for.
 *
 * @param defaultChunk the chunk size of a new Job whose policy has none
 * @param columns whether the items are read as columns
 * @param key the columns that identify an item in an update; empty if the whole item does
 */
public record FillRequest(
    JobPolicy policy,
    ItemFormat format,
    int defaultChunk,
    boolean columns,
    List<KeyColumn> key,
    Set<Flag> flags,
    FrontEnd frontEnd) {
  /** The options of {@code gleaner fill} that decide what becomes of an existing Job. */
  public enum Flag {
    UPDATE,
    REDO_ALL,
    MISSING,
    FOLLOW,
    NEW_COMMAND
  }

  boolean has(Flag flag) {
    return flags.contains(flag);
  }

  /** Returns the options for a name whose Job has the given settings, or that has no Job. */
  RerunOptions given(Optional<LedgerSpec> stored) {
    JobPolicy wanted = stored.filter(it -> has(Flag.MISSING)).map(policy::over).orElse(policy);
    return RerunOptions.forFill(
        has(Flag.UPDATE) ? RerunOptions.Mode.UPDATE : RerunOptions.Mode.REPEAT,
        wanted.ledgerSpec(JobParameters.text(format), defaultChunk, columns),
        key,
        frontEnd);
  }
}
