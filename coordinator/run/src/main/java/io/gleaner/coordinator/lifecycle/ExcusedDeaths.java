package io.gleaner.coordinator.lifecycle;

import io.gleaner.coordinator.job.session.JobSession;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.LedgerReading;
import io.gleaner.ledger.LedgerReading.NumberedDeadLetter;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.OptionalLong;

/**
 * Tracks workers that died while running items. Such a death is excused, which means not counted as
 * a worker failure, while one of the items may be its cause. The sender of a signal is unknown, so
 * the items' outcomes decide: if one fails permanently, it explains the death, and if all succeed,
 * the death counts. Not thread-safe.
 */
public final class ExcusedDeaths {
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  private final List<WorkerDeath> undecided = new ArrayList<>();
  private Instant nextCheck = Instant.MIN;
  private long endedAtLastCheck = -1;

  /** Provides the outcomes of a Job's items. */
  public interface Outcomes {
    /** Returns the indexes of the items that are done or dead letters. */
    BitSet ended();

    /** Returns the lowest index of a dead letter, from this index on. */
    OptionalLong nextDeadLetter(long from);

    /** Returns outcomes that are read from a Job's ledger. */
    static Outcomes of(JobSession session) {
      return new Outcomes() {
        @Override
        public BitSet ended() {
          return session.read(LedgerReading::settled);
        }

        @Override
        public OptionalLong nextDeadLetter(long from) {
          return session.read(ledger -> ledger.deadLetters(from, 1)).stream()
              .mapToLong(NumberedDeadLetter::index)
              .findFirst();
        }
      };
    }
  }

  /** Remembers a death until its items have ended. */
  public void add(WorkerDeath death) {
    undecided.add(death);
    endedAtLastCheck = -1;
  }

  /**
   * Returns and forgets the dead workers whose items have all succeeded since, so that no item
   * explains their deaths.
   */
  public List<String> takeUnexplained(JobSnapshot job, Outcomes outcomes, Instant now) {
    long endedItems = job.done() + job.failed();
    if (undecided.isEmpty()
        || job.ended()
        || endedItems == endedAtLastCheck
        || now.isBefore(nextCheck)) {
      return List.of();
    }
    nextCheck = now.plus(CHECK_INTERVAL);
    BitSet ended = outcomes.ended();
    List<String> unexplained = new ArrayList<>();
    for (Iterator<WorkerDeath> deaths = undecided.iterator(); deaths.hasNext(); ) {
      WorkerDeath death = deaths.next();
      if (death.items().stream().allMatch(ended::get)) {
        if (!hasDeadLetter(death.items(), outcomes)) {
          unexplained.add(death.worker());
        }
        deaths.remove();
      }
    }
    endedAtLastCheck = endedItems;
    return unexplained;
  }

  private static boolean hasDeadLetter(BitSet items, Outcomes outcomes) {
    int from = items.nextSetBit(0);
    while (from >= 0) {
      OptionalLong dead = outcomes.nextDeadLetter(from);
      if (dead.isEmpty()) {
        return false;
      }
      from = items.nextSetBit(Math.toIntExact(dead.getAsLong()));
      if (from == dead.getAsLong()) {
        return true;
      }
    }
    return false;
  }
}
