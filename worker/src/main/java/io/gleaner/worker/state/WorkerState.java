package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.DeliveryId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/** All that a worker remembers. The machine changes a copy, never what it has handed out. */
public final class WorkerState implements Cloneable {
  /** A time that does not come. */
  public static final long NEVER = Long.MAX_VALUE;

  /** A worker that has just started. */
  public static final WorkerState START = new WorkerState();

  // The Job: its uid is empty, its spec and its view are null until the worker is registered.
  String uid = "";
  @Nullable LedgerSpec spec;
  @Nullable JobView view;

  /** The ledger's epoch as last heard of. */
  long epoch;

  InFlightItems items = new InFlightItems();

  /** The credit of each of its consumers, 0 once it is cancelled. */
  PSortedMap<Integer, Integer> lanes = TreePMap.empty();

  int nextLane = 1;
  boolean queueUp;

  /** What its lanes hold that is being set aside or unpacked. */
  PSet<DeliveryId> aside = HashTreePSet.empty();

  /** The kinds of requests that await an answer; all but a few go one at a time. */
  PSet<Class<?>> awaited = HashTreePSet.empty();

  /** What must be sent again after a recovery. */
  PVector<LedgerRequest> again = TreePVector.empty();

  /** How many barriers were asked for, and since when the last one is awaited, if it is. */
  long barriers;

  long barrierSince = NEVER;

  /** The barrier that the end waits for, 0 for none yet. */
  long endBarrier;

  // When a heartbeat is due, and a look for a straggler, which is never while it is not idle.
  long renewDue;
  long seekDue = NEVER;

  // Nothing is claimed before these: results wait to be collected; the Job's rate.
  long claimsPausedUntil;
  long turnAt;

  /** When handlers that still run are stopped, {@link #NEVER} when not asked to stop. */
  long stopBy = NEVER;

  /** Why it stops for want of what only a person can give it, null when it does not. */
  @Nullable String refusal;

  /** Why the worker gives up, null when it does not. */
  WorkerEffect.@Nullable Exit failure;

  /** It has left. */
  boolean gone;

  /** The newest token under which it has started a handler, 0 for none. */
  long newestStart;

  Prefetch prefetch = Prefetch.UNKNOWN;

  // How many items it has committed: as done, and as dead letters.
  long done;
  long dead;

  private WorkerState() {}

  /** The same, to be changed. */
  WorkerState copy() {
    try {
      WorkerState copy = (WorkerState) clone();
      copy.items = items.copy();
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("states can be cloned", e);
    }
  }

  /** The Job's spec, null until the worker is registered. */
  public @Nullable LedgerSpec spec() {
    return spec;
  }

  /** How many items it has committed as dead letters. */
  public long dead() {
    return dead;
  }

  /** So long a worker collects what happens: a step for each short item costs more than that. */
  public long lingerMillis(WorkerSettings settings) {
    int waiting = items.count(InFlightItem.Step.RUNNING) - settings.slots();
    if (spec != null && items.haveChunk()) {
      List<InFlightItem> granted = items.at(InFlightItem.Step.RUNNING);
      granted.removeIf(item -> !Chunk.is(item.index()));
      waiting = Math.max(waiting, (granted.size() - settings.slots()) * spec.chunk());
    }
    return prefetch.lingerMillis(waiting, settings);
  }

  /** When the first lease of a running handler ends, {@link #NEVER} when none runs. */
  public long leaseUntil() {
    return items.at(InFlightItem.Step.RUNNING).stream()
        .mapToLong(item -> item.leaseUntil)
        .min()
        .orElse(NEVER);
  }
}
