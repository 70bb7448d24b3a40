package io.gleaner.worker.state;

import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.queue.DeliveryId;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedSet;

/**
 * An item or a chunk that a worker currently holds. Treat instances as immutable: methods return
 * modified copies.
 */
final class InFlightItem implements Cloneable {
  /**
   * The stage that an item has reached. In CLAIMING, COMMITTING and RELEASING, it waits for a reply
   * from the ledger.
   */
  enum Step {
    WAITING,
    CLAIMING,
    /** The item's handler is running or is waiting for a free slot. */
    RUNNING,
    ENDED,
    COMMITTING,
    /** The item is held without using a slot until it may be claimed or committed again. */
    PARKED,
    RELEASING,
    /**
     * The ledger has reported the item as finished. It is acknowledged after the next durability
     * barrier.
     */
    SETTLED
  }

  /**
   * The reason why an item's handler was asked to stop: not at all (NO), its lease is running out
   * (LEASE), the worker is shutting down (LEAVING), or a user has cancelled the item (CANCELLED).
   */
  enum Stop {
    NO,
    LEASE,
    LEAVING,
    CANCELLED
  }

  /** The value of {@link #waits} from which an item goes last. */
  static final int GOES_LAST_FROM = 2;

  final WorkItem work;

  /**
   * The item's unacknowledged deliveries. Empty if they were lost while the item ran; more than one
   * if the queue contained duplicates.
   */
  PSortedSet<DeliveryId> deliveries;

  Step step = Step.WAITING;

  /** True if the next claim must include the item's body, because the ledger has asked for it. */
  boolean bodyWanted;

  /**
   * True if the item may have crashed a worker before. Such an item is never prefetched: it is
   * claimed only when a slot is free.
   */
  boolean suspect;

  /**
   * True if the ledger grants the item only when nothing else runs on this worker. Reset when the
   * item is parked.
   */
  boolean isolated;

  /**
   * The {@link MemoryShares} beyond the first that its last grant asked for. Reset when the item is
   * parked.
   */
  int extraShares;

  /**
   * How often the item has asked to wait since it was delivered or freed, up to {@link
   * #GOES_LAST_FROM}. An item that waits by itself has that value at once.
   */
  int waits;

  /**
   * True while an item that the ledger has offered, or that is part of an opened chunk, waits for
   * its grant. It needs no delivery.
   */
  boolean offered;

  /**
   * True if the backlog has said that the item will not run, so that it is claimed without a
   * reservation.
   */
  boolean over;

  /**
   * True if the lease was granted as part of a prefetched batch. In CLAIMING, true if it is being
   * requested that way.
   */
  boolean batch;

  /**
   * The grant under which the item runs, or null if there is none. While the item is being claimed
   * again, this is the previous grant, whose commit the ledger refused.
   */
  @Nullable Grant grant;

  int attempt;

  long grantedAt;

  /** The time until which the worker may rely on the lease. */
  long leaseUntil;

  LeaseExtension.@Nullable Pending extension;

  /** The time until which an expired lease may still be renewed after a pause, or 0. */
  long reprievedUntil;

  Stop stop = Stop.NO;

  /**
   * The time at which the handler was first asked to stop. Meaningless while {@link #stop} is NO.
   */
  long terminatedAt;

  boolean killed;
  @Nullable AttemptOutcome outcome;

  /**
   * True if another delivery of the item arrived while a claim or commit was in flight. The reply
   * does not cover that delivery, which may be a dead letter that is being retried.
   */
  boolean deliveredAgain;

  /** The time at which a parked item is claimed or committed again. */
  long parkedUntil;

  /** True for a parked item whose retry may be brought forward; see {@link ParkingRoom}. */
  boolean mayRunEarly;

  /** The {@link io.gleaner.ledger.Claim#earlyBelow} of a waiting item's next claim. */
  int earlyBelow;

  /** The time before which the failure of an ended item is not committed, or 0. */
  long commitAt;

  /** The number of the barrier that must pass before a settled item is acknowledged. */
  long barrier;

  /** The time at which a waiting item is claimed even without room; see {@link MemoryShares}. */
  long checkAt;

  /** The time until which a waiting item is kept as one of the {@link Spares}, or 0. */
  long spareUntil;

  /** The time at which a running chunk is reviewed next. */
  long reviewAt;

  /** True once a running chunk has been told to split. It is then no longer reviewed. */
  boolean splitting;

  /**
   * The items to publish before this one is acknowledged: a chunk's unfinished items, or the items
   * that the handler found.
   */
  List<WorkItem> toPublish = List.of();

  /** The indexes of a running chunk's items that have been sent to the ledger in parts. */
  List<Long> doneInParts = List.of();

  /** True while the ledger has not answered the latest part of a running chunk. */
  boolean awaitsPart;

  /** True for a running chunk that starts no more items, and so counts like a single item. */
  boolean lingers;

  /** True for one of the {@link OpenedChunks}. Its next claim starts nothing, and needs no room. */
  boolean opened;

  InFlightItem(WorkItem work, PSortedSet<DeliveryId> deliveries) {
    this.work = work;
    this.deliveries = deliveries;
  }

  long index() {
    return work.index();
  }

  /** Returns a copy of this item with {@code change} applied to it. */
  InFlightItem copyWith(Consumer<InFlightItem> change) {
    try {
      InFlightItem copy = (InFlightItem) clone();
      change.accept(copy);
      return copy;
    } catch (CloneNotSupportedException e) {
      throw new IllegalStateException("items can be cloned", e);
    }
  }

  /**
   * Returns a copy of this item in step {@code next}, without its grant and outcome. Only the
   * deliveries, the extra shares, the waits, the request to run early and the suspect, isolated,
   * offered and opened flags are kept.
   */
  InFlightItem resetTo(Step next) {
    InFlightItem bare = new InFlightItem(work, deliveries);
    bare.step = next;
    bare.suspect = suspect;
    bare.waits = waits;
    bare.opened = opened;
    bare.isolated = isolated && next != Step.PARKED;
    bare.offered = offered && (next == Step.WAITING || next == Step.CLAIMING);
    bare.earlyBelow = next == Step.WAITING || next == Step.CLAIMING ? earlyBelow : 0;
    bare.extraShares = next == Step.PARKED ? 0 : extraShares;
    return bare;
  }

  /** Returns a copy of this item that is parked until the given time, without grant and outcome. */
  InFlightItem parkedUntil(long time) {
    InFlightItem parked = resetTo(Step.PARKED);
    parked.parkedUntil = time;
    return parked;
  }

  /** Returns a copy of this item that is parked until its retry is due. */
  InFlightItem awaitingRetry(long time, boolean early) {
    InFlightItem parked = parkedUntil(time);
    parked.mayRunEarly = early;
    return parked;
  }

  /** Returns a copy of this item in step {@code next} that keeps its grant and outcome. */
  InFlightItem moveTo(Step next) {
    return copyWith(item -> {
      item.step = next;
      item.bodyWanted = false;
      item.deliveredAgain = false;
      item.parkedUntil = 0;
      item.commitAt = 0;
      item.reviewAt = 0;
      item.splitting = false;
    });
  }

  /**
   * Returns a copy of this item that waits to be claimed again, optionally with its body or as a
   * suspect.
   */
  InFlightItem waiting(boolean withBody, boolean suspect) {
    InFlightItem waiting = resetTo(Step.WAITING);
    waiting.bodyWanted = withBody;
    waiting.suspect = suspect;
    return waiting;
  }

  /**
   * Returns a copy of this item for another claim. It keeps its grant and outcome, because a
   * restarted ledger may reply that the grant is still valid. An item that already ran outside a
   * batch stays outside one, regardless of {@code inBatch}.
   */
  InFlightItem forAnotherClaim(Step next, boolean withBody, boolean inBatch) {
    InFlightItem again = resetTo(next);
    again.bodyWanted = withBody;
    again.batch = inBatch && (batch || outcome == null);
    again.grant = grant;
    again.attempt = attempt;
    again.grantedAt = grantedAt;
    again.outcome = outcome;
    return again;
  }

  InFlightItem granted(Grant newGrant, int newAttempt, long at, long until) {
    InFlightItem running = resetTo(Step.RUNNING);
    running.batch = batch;
    running.grant = newGrant;
    running.attempt = newAttempt;
    running.grantedAt = at;
    running.leaseUntil = until;
    return running;
  }

  InFlightItem ended(AttemptOutcome attemptOutcome) {
    return moveTo(Step.ENDED).copyWith(item -> item.outcome = attemptOutcome);
  }

  InFlightItem withLeaseUntil(long time) {
    return copyWith(item -> item.leaseUntil = time);
  }

  /**
   * Returns a copy whose lease lasts at least until this time. A handler that was killed for its
   * lease keeps the old one, so that the guard never lets it continue.
   */
  InFlightItem renewedUntil(long time) {
    if (time <= leaseUntil || (killed && step == Step.RUNNING && stop == Stop.LEASE)) {
      return this;
    }
    return withLeaseUntil(time);
  }

  InFlightItem withExtension(LeaseExtension.@Nullable Pending pending) {
    return copyWith(item -> item.extension = pending);
  }

  InFlightItem withDeliveries(PSortedSet<DeliveryId> other) {
    return copyWith(item -> item.deliveries = other);
  }

  InFlightItem withItemsToPublish(List<WorkItem> items) {
    return copyWith(item -> item.toPublish = items);
  }

  /**
   * Returns a copy of this item with an additional delivery. Earlier ledger replies do not cover
   * that delivery, so a settled item must be claimed again.
   */
  InFlightItem withAnotherDelivery(DeliveryId another) {
    InFlightItem joined = withDeliveries(deliveries.plus(another));
    if (step == Step.SETTLED) {
      return joined.resetTo(Step.WAITING);
    }
    joined.deliveredAgain = step == Step.CLAIMING || step == Step.COMMITTING;
    return joined;
  }

  /**
   * Returns true if the item is parked until the Job is sealed. Its handler found new items, which
   * the ledger accepts only after the input has ended.
   */
  boolean awaitsSeal() {
    return step == Step.PARKED && outcome != null;
  }

  InFlightItem withWaits(int count) {
    return copyWith(item -> item.waits = Math.min(count, GOES_LAST_FROM));
  }

  /**
   * Returns true if the item keeps asking to wait. It is claimed after all others, and the worker
   * takes deliveries as if it were parked, so that any number of such items leave room for others.
   */
  boolean goesLast() {
    return waits == GOES_LAST_FROM;
  }

  InFlightItem unparked() {
    return awaitsSeal() ? moveTo(Step.ENDED) : resetTo(Step.WAITING);
  }

  /** Returns true if the worker must claim no other item because of this one. */
  boolean excludesOthers() {
    return isolated && (step == Step.WAITING || step == Step.CLAIMING || step == Step.RUNNING);
  }

  /** Returns true if the item has a grant that heartbeats must keep renewing. */
  boolean held() {
    return step == Step.RUNNING || step == Step.ENDED || step == Step.COMMITTING || awaitsSeal();
  }
}
