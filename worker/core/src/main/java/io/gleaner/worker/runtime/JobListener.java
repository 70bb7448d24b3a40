package io.gleaner.worker.runtime;

import io.gleaner.ledger.Commit;
import io.gleaner.ledger.CommitOutcome;
import io.gleaner.ledger.LedgerSpec;
import java.util.List;

/** Follows the time for which a worker is part of a Job. It is called on the worker's thread. */
public interface JobListener {

  /** Called each time that the worker looks for its Job and finds none. */
  default void waiting() {}

  /** Called once, before the first item starts. It may throw to refuse the Job. */
  default void joined(String uid, LedgerSpec spec) {}

  /** Called after {@link #joined} if the Job had ended by then. */
  default void foundEnded() {}

  /** Called once, when the first item starts. It must not block. */
  default void working() {}

  /** Called before each request that commits a success is sent. It must not block. */
  default void succeeding() {}

  /** Called when the ledger has accepted a commit that asks to wait. It must not block. */
  default void pausing(Commit commit, CommitOutcome answer) {}

  /** Called when the ledger has accepted the outcomes of attempts. It must not block. */
  default void committed(List<Commit> commits) {}

  /** Called when an item has become a dead letter, unless it was cancelled. It must not block. */
  default void itemFailed() {}

  /** Called when the worker is about to exit, even if it has never joined. */
  default void leaving() {}
}
