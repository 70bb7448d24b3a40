package io.gleaner.worker.state;

import io.gleaner.item.Chunk;
import io.gleaner.ledger.Backlog;
import io.gleaner.ledger.JobView;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.DeliveryId;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pcollections.HashTreePSet;
import org.pcollections.PSet;
import org.pcollections.PSortedMap;
import org.pcollections.PSortedSet;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePSet;
import org.pcollections.TreePVector;

/**
 * The complete state of a worker. The {@link WorkerMachine} modifies only a copy, so a state that
 * it has returned never changes.
 */
public final class WorkerState implements Cloneable {
  /** A time that is never reached. */
  public static final long NEVER = Long.MAX_VALUE;

  /** The state of a worker that has just started. */
  public static final WorkerState START = new WorkerState();

  // The Job's identity, spec and latest known state. Until the worker is registered, uid is empty
  // and the others are null.
  String uid = "";
  @Nullable LedgerSpec spec;
  @Nullable JobView view;

  /**
   * The latest ledger epoch that the worker has seen. The epoch increases when Redis restarts or
   * the Job is reopened.
   */
  long epoch;

  /**
   * Whether the worker has learned of a restart or a new epoch, and no heartbeat has been answered
   * since.
   */
  boolean regaining;

  InFlightItems items = new InFlightItems();

  /**
   * The credit (prefetch count) of each queue consumer, by lane number. A cancelled lane has credit
   * 0.
   */
  PSortedMap<Integer, Integer> lanes = TreePMap.empty();

  int nextLane = 1;
  boolean queueUp;

  /** The deliveries that are being set aside or unpacked. They still use their lane's credit. */
  PSet<DeliveryId> aside = HashTreePSet.empty();

  /**
   * The kinds of ledger requests that are waiting for a reply. For most kinds, only one request is
   * in flight at a time.
   */
  PSet<Class<?>> awaited = HashTreePSet.empty();

  /** The requests to send once the leases are regained after a Redis restart. */
  PVector<LedgerRequest.OfHolder> toResend = TreePVector.empty();

  /**
   * The number of durability barriers requested so far, which is also the number of the latest one.
   */
  long barriers;

  long barrierSince = NEVER;

  /**
   * The number of the barrier that must pass before the worker exits with the Job's result, or 0 if
   * none is needed yet.
   */
  long endBarrier;

  /** The number of the barrier that the latest extension of a lease waits for. */
  long extensionBarrier;

  /** True while the worker's run is out of sight, so that it takes no new items. */
  boolean orphaned;

  long heartbeatSentAt;

  // The times of the next heartbeat and of the next search for a straggler. The latter is NEVER
  // unless the worker is idle.
  long renewDue;
  long seekDue = NEVER;

  // No item is claimed before these times. The first is set when too many results wait to be
  // collected or the ledger is overloaded, the second by the Job's rate limit.
  long claimsPausedUntil;
  long turnAt;

  /** The ledger grants this worker's host nothing before this time. */
  long hostPausedUntil;

  /** True once the worker has reported that its host is left out. */
  boolean leftOutReported;

  /** True if items may be waiting for another host, and the worker has not asked for them since. */
  boolean offersAnnounced;

  /** The ledger is overloaded, so no heartbeat is sent before this time unless a lease needs it. */
  long heartbeatsPausedUntil;

  /** How long the ledger took to answer the last heartbeat. */
  long heartbeatMillis;

  /**
   * The time at which running handlers are stopped, or {@link #NEVER} if the worker is not
   * stopping.
   */
  long stopBy = NEVER;

  /**
   * The problem that the user must fix and that makes the worker stop, or null if there is none.
   */
  @Nullable String refusal;

  /** The exit to take because the Job's ledger is gone, or null while the ledger exists. */
  WorkerEffect.@Nullable Exit failure;

  /** True once the worker has decided to exit. It ignores all later events. */
  boolean exited;

  /**
   * The highest fencing token under which the worker has started a handler, or 0 if it has started
   * none.
   */
  long lastStartedToken;

  /** True once a handler was stopped because its lease could not be renewed in time. */
  boolean lostLease;

  /** How many grants in a row the worker has returned because they came too slowly. */
  int slowGrants;

  /** The number of slots since the run was scaled, or -1 if it is still that of the settings. */
  int slots = -1;

  /** How many slots are still in use since the worker was last resized, which may be too many. */
  int occupiedSlots;

  /** Null unless the worker has {@link AllocationLimits}. */
  @Nullable AllocationState allocation;

  /** Null unless the worker takes its items from the backlog. */
  @Nullable WorkerSize size;

  PSortedMap<Long, Backlog.Reservation> reserved = TreePMap.empty();

  /** The items whose reservations have ended since the backlog was last asked. */
  PSortedSet<Long> returned = TreePSet.empty();

  /** The time at which the backlog is asked again even if nothing happens. */
  long backlogDue;

  /** The time at which all retry delays of the items that have failed here are over. */
  long lastRetryDue;

  Prefetch prefetch = Prefetch.UNKNOWN;

  // The numbers of items that this worker has committed as done and as dead letters.
  long done;
  long dead;

  private WorkerState() {}

  /** Returns a copy that can be modified without affecting this state. */
  WorkerState copy() {
    try {
      WorkerState copy = (WorkerState) clone();
      copy.items = items.copy();
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("states can be cloned", e);
    }
  }

  /** Returns the Job's spec, or null until the worker is registered. */
  public @Nullable LedgerSpec spec() {
    return spec;
  }

  /** Returns how many items the worker may run at once now. */
  public int slots(WorkerSettings settings) {
    return slots < 0 ? settings.slots() : slots;
  }

  public String uid() {
    return uid;
  }

  /** Returns how many items this worker has committed as dead letters. */
  public long dead() {
    return dead;
  }

  /**
   * Returns how long the worker should collect events before its next step. With short items, one
   * step per item would cost more than the items themselves.
   */
  public long lingerMillis(WorkerSettings initial) {
    WorkerSettings settings = initial.withSlots(slots(initial));
    int waiting = items.count(InFlightItem.Step.RUNNING) - settings.slots();
    if (spec != null && items.hasChunk()) {
      List<InFlightItem> granted = items.inStep(InFlightItem.Step.RUNNING);
      granted.removeIf(item -> !Chunk.is(item.index()));
      waiting = Math.max(waiting, (granted.size() - settings.slots()) * spec.chunk());
    }
    return prefetch.lingerMillis(waiting, settings);
  }

  /**
   * Returns the time after which no handler may run unless a lease is renewed, or {@link #NEVER} if
   * no handler is running.
   */
  public long guardDeadline(LeaseTerms terms) {
    // A worker that stops its own handlers uses the margin for that, and the guard only backs it
    // up.
    long margin =
        spec != null && terms.expiry() == LeaseTerms.Expiry.PAUSE
            ? Leases.marginMillis(spec.shortLeaseMillis())
            : 0;
    return items.inStep(InFlightItem.Step.RUNNING).stream()
        .mapToLong(item -> item.leaseUntil - margin)
        .min()
        .orElse(NEVER);
  }

  /** Returns how long after {@code now} the worker's last lease ends, or 0 if it has none. */
  public long leaseLeftMillis(long now) {
    return items.values().stream()
        .filter(InFlightItem::held)
        .mapToLong(item -> item.leaseUntil - now)
        .reduce(0, Math::max);
  }

  /** Returns the total size of the outcomes that are about to be committed, or are being. */
  public long uncommittedBytes() {
    long bytes = 0;
    for (InFlightItem.Step step : List.of(InFlightItem.Step.ENDED, InFlightItem.Step.COMMITTING)) {
      for (InFlightItem item : items.inStep(step)) {
        bytes += item.outcome == null ? 0 : item.outcome.size();
      }
    }
    return bytes;
  }
}
