package io.gleaner.worker.state;

import io.gleaner.ledger.LedgerState;
import io.gleaner.queue.DeliveryId;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePMap;
import org.pcollections.HashTreePSet;
import org.pcollections.PMap;
import org.pcollections.PSet;
import org.pcollections.PVector;
import org.pcollections.TreePVector;

/**
 * One state of the model: the ledger in memory and on disk, the queue, the workers, the
 * coordinators, the remaining faults, and the history that the invariants need.
 */
final class World {
  LedgerState ledger = LedgerState.NOTHING;
  LedgerState durable = LedgerState.NOTHING;

  /** The durable ledger before the last sync. It is kept only in cases with OLD_COPY. */
  LedgerState older = LedgerState.NOTHING;

  /** The index of the worker that is cut off from the servers, or -1. */
  int partitioned = -1;

  int run = 1;
  long now;

  /** The number of requests since time last passed. Each advances Redis by a microsecond. */
  int asked;

  /** Chunks that are being unpacked. */
  PVector<Unpacked> unpacking = TreePVector.empty();

  PVector<Long> ready = TreePVector.empty();

  /** Whether requeued and unpacked items go to the front of the queue. */
  boolean returnsFirst;

  ModelWorker[] workers;
  ModelFiller[] fillers;
  ModelRetrier retrier = ModelRetrier.IDLE;
  int[] faults;

  /** How many processes were started in place of others. */
  int started;

  long published;

  /** The input from which the published items come. */
  String input = "";

  /** The newest token of each item's lease. A backup attempt counts once it has that lease. */
  PMap<Long, Long> newestToken = HashTreePMap.empty();

  /**
   * The token under which each item was last started. The fingerprint omits it to save states, so
   * the explorer may miss a repeated start, but never reports a false one.
   */
  PMap<Long, Long> startedToken = HashTreePMap.empty();

  /** The items for which a backup attempt was sought, so that two handlers may run them. */
  PSet<Long> sought = HashTreePSet.empty();

  /** The dead letters that have been retried. */
  PSet<Long> retried = HashTreePSet.empty();

  /** The token under which an item was granted in a batch and not given back. */
  PMap<Long, Long> batched = HashTreePMap.empty();

  /** How often each item was granted outside a batch or had an outcome. */
  PMap<Long, Long> counted = HashTreePMap.empty();

  /** The latest generation in which a worker exited 0; 0 for none. */
  long exitedZero;

  /** How the Job had ended when it was deleted. */
  ModelWorker.Verdict deleted = ModelWorker.Verdict.NONE;

  /** True once a lease has expired early. */
  boolean expiredEarly;

  /** True from a replica's promotion until the old primary is demoted. Nothing becomes durable. */
  boolean deposed;

  /** True once Redis has been restored from an old backup. */
  boolean oldCopy;

  /**
   * Whether the current move has offered an item. It is not copied, so a lost reply loses the hint.
   */
  boolean offered;

  @Nullable String violation;

  World(ModelWorker[] workers, ModelFiller[] fillers, int[] faults) {
    this.workers = workers;
    this.fillers = fillers;
    this.faults = faults;
  }

  World copy() {
    World copy =
        new World(
            Arrays.copyOf(workers, workers.length),
            Arrays.copyOf(fillers, fillers.length),
            Arrays.copyOf(faults, faults.length));
    copy.ledger = ledger;
    copy.durable = durable;
    copy.older = older;
    copy.run = run;
    copy.partitioned = partitioned;
    copy.now = now;
    copy.asked = asked;
    copy.ready = ready;
    copy.returnsFirst = returnsFirst;
    copy.unpacking = unpacking;
    copy.retrier = retrier;
    copy.started = started;
    copy.published = published;
    copy.input = input;
    copy.newestToken = newestToken;
    copy.startedToken = startedToken;
    copy.sought = sought;
    copy.retried = retried;
    copy.batched = batched;
    copy.counted = counted;
    copy.exitedZero = exitedZero;
    copy.deleted = deleted;
    copy.expiredEarly = expiredEarly;
    copy.deposed = deposed;
    copy.oldCopy = oldCopy;
    copy.violation = violation;
    return copy;
  }

  /**
   * A chunk that a worker is unpacking.
   *
   * @param worker the worker's index
   * @param delivery the chunk's delivery
   * @param items the items that are yet to be published
   */
  record Unpacked(int worker, DeliveryId delivery, PVector<Long> items) {}

  String runId() {
    return "run" + run;
  }

  void violated(String invariant) {
    if (violation == null) {
      violation = invariant;
    }
  }
}
