package io.gleaner.coordinator.control;

import io.gleaner.coordinator.concurrent.StopSignal;
import io.gleaner.failure.GleanerException;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerParameters;
import io.gleaner.notation.JobName;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Tells a command that has not yet opened its Job how that Job reads its input, if it exists. The
 * ledger is asked at most once, and only when an answer is needed. Thread-safe.
 */
public final class StoredInputRules {
  private static final String ROLE = "run";

  private final JobLocator locator;
  private final @Nullable JobName job;
  private boolean hasAsked;
  private @Nullable LedgerParameters stored;

  /**
   * Prepares the questions. Call it before opening the Job.
   *
   * @param job null if the Job has no name yet
   */
  public StoredInputRules(JobLocator locator, @Nullable JobName job) {
    this.locator = locator;
    boolean mayExist =
        job != null
            && (locator.configured().isPresent()
                || JobLocator.hasEmbeddedData(locator.folder(job)));
    this.job = mayExist ? job : null;
  }

  /** Returns false only if 0.7.0 or an earlier release has begun the Job. */
  public boolean areStrict() {
    return parameters().map(it -> it.input().strict()).orElse(true);
  }

  /** Returns whether the Job's command gets columns, or empty if there is no such Job. */
  public Optional<Boolean> giveColumns() {
    return parameters().map(LedgerParameters::hasColumns);
  }

  private synchronized Optional<LedgerParameters> parameters() {
    if (!hasAsked && job != null) {
      stored = read(job).map(summary -> LedgerParameters.of(summary.spec())).orElse(null);
      hasAsked = true;
    }
    return Optional.ofNullable(stored);
  }

  private Optional<JobSnapshot> read(JobName name) {
    AtomicReference<@Nullable JobSnapshot> found = new AtomicReference<>();
    try {
      locator
          .reading()
          .use(name, servers -> servers.summary(ROLE, new StopSignal()).ifPresent(found::set));
    } catch (GleanerException e) {
      // Opening the Job meets the same obstacle, and reports or overcomes it.
      if (locator.configured().isPresent()) {
        throw e;
      }
    }
    return Optional.ofNullable(found.get());
  }
}
