package io.gleaner.coordinator.standstill;

import io.gleaner.coordinator.job.session.MessagePositions;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.PauseReport;
import io.gleaner.ledger.StartReading.Starts;
import io.gleaner.ledger.WaitingWorker;
import io.gleaner.ledger.WorkerReport;
import io.gleaner.ledger.WriteConditions;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Everything from which {@link Diagnosis} decides.
 *
 * @param unchangedMillis for how long the observer has seen no item end; empty for a single look
 * @param positions gives the numbers by which advice names items
 */
public record Facts(
    JobSnapshot job,
    OptionalLong unchangedMillis,
    Waits waits,
    Probe probe,
    MessagePositions positions) {
  /** Creates the facts of a Job whose numbers follow its indexes. */
  public Facts(JobSnapshot job, OptionalLong unchangedMillis, Waits waits, Probe probe) {
    this(job, unchangedMillis, waits, probe, MessagePositions.NONE);
  }

  /**
   * What workers have reported about the items that ask to wait.
   *
   * @param pause the report of a pause of the Job that lasts, or that has only just ended
   * @param solo the latest report of an item that waits by itself
   */
  public record Waits(Optional<PauseReport> pause, Optional<PauseReport> solo) {
    /** The value for a Job without such reports. */
    public static final Waits NONE = new Waits(Optional.empty(), Optional.empty());

    Waits withoutPause() {
      return new Waits(Optional.empty(), solo);
    }
  }

  /**
   * The facts that cost extra requests, and so are not read while a Job moves.
   *
   * @param refusesWrites whether Redis has refused a write for lack of memory between two looks
   *     with no ended item in between
   * @param outputWaits whether a large output waits in the ledger although nobody leads the Job
   * @param idle present only if no item seemed to run
   */
  public record Probe(
      WriteConditions server, boolean refusesWrites, boolean outputWaits, Optional<Idle> idle) {
    /** The value for a Job that moves. */
    public static final Probe NONE =
        new Probe(WriteConditions.HEALTHY, false, false, Optional.empty());
  }

  /**
   * The facts about a Job in which no item runs.
   *
   * @param fillerBlocked whether the broker blocks the process that fills the Job
   * @param waitsForTurn whether the Job has no worker only because it is not its turn
   * @param waitingWorker a worker that cannot join, because it cannot connect to the broker
   * @param gaveUp the report of the last worker that exited because of its configuration
   * @param howToGetWorkers sentences, with a leading space, on how the Job gets workers; empty if
   *     it has some
   */
  public record Idle(
      Starts starts,
      QueueState queue,
      Backlog backlog,
      boolean fillerBlocked,
      boolean waitsForTurn,
      Optional<WaitingWorker> waitingWorker,
      Optional<WorkerReport> gaveUp,
      String howToGetWorkers) {}
}
