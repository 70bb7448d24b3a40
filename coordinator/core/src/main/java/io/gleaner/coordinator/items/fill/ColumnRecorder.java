package io.gleaner.coordinator.items.fill;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.ColumnRecord;
import io.gleaner.ledger.LedgerParameters;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Keeps a Job's {@link ColumnRecord} in the ledger while it is filled. Not thread-safe. */
final class ColumnRecorder {
  private final JobSession session;

  /** The record that the ledger should have, or null if this filler keeps none. */
  private @Nullable ColumnRecord record;

  private long breaksWhenStored;

  ColumnRecorder(JobSession session) {
    this.session = session;
  }

  /**
   * Records the kind of the items. A Job that has items but no record is left alone, because its
   * workers would wait for a first item that is never published again.
   */
  void begin(ColumnRecord.Kind kind) {
    Optional<ColumnRecord> stored =
        session.opened().created() ? Optional.empty() : session.calls().streams(ColumnRecord::read);
    if (stored.isPresent() || session.opened().mark() == 0) {
      boolean mayBeObjects =
          kind == ColumnRecord.Kind.WHOLE && LedgerParameters.of(session.spec()).input().strict();
      store(stored.orElse(new ColumnRecord(mayBeObjects ? ColumnRecord.Kind.OBJECTS : kind, null)));
    }
  }

  /** Records the columns of the first item that is published. */
  void publishing(WorkItem item) {
    if (record != null && record.awaitsFirstItem()) {
      store(record.withColumnsOf(item.body()));
    }
  }

  /** Stores the record again if Redis may have lost it. */
  void restore() {
    if (record != null && session.calls().breaks() != breaksWhenStored) {
      store(record);
    }
  }

  private void store(ColumnRecord latest) {
    record = latest;
    breaksWhenStored = session.calls().breaks();
    session.calls().streams(latest::storeIn);
  }
}
