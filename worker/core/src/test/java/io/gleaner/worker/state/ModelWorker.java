package io.gleaner.worker.state;

import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import org.jspecify.annotations.Nullable;
import org.pcollections.PSortedMap;
import org.pcollections.PVector;
import org.pcollections.TreePMap;
import org.pcollections.TreePVector;

/**
 * One worker process of the model: the real machine's state, its connections and its handlers.
 *
 * @param wire the requests and barriers that the ledger has not answered, in order
 * @param inbox the events that have arrived while the process was frozen
 * @param handlers the running handlers, each with the Job's generation at its start
 * @param queued the handlers that wait for a slot, in order
 * @param unacked the unacknowledged deliveries, as the broker sees them
 * @param lanes the credit of each lane, as the broker sees it; 0 for a cancelled lane
 * @param fresh true if it has reconnected since the last barrier, so that the next one fails
 * @param verdict the Job's true state when the ledger deregistered the worker
 */
record ModelWorker(
    String id,
    MachineState state,
    long wakeAt,
    Life life,
    PVector<Op> wire,
    PVector<WorkerEvent> inbox,
    PSortedMap<Grant, Long> handlers,
    PVector<Queued> queued,
    PSortedMap<DeliveryId, Long> unacked,
    PSortedMap<Integer, Integer> lanes,
    long nextTag,
    boolean fresh,
    Verdict verdict) {

  enum Life {
    ALIVE,
    FROZEN,
    CRASHED,
    LEFT
  }

  /** A request to the ledger, or a barrier if {@code request} is null. */
  record Op(@Nullable LedgerRequest request, long barrier, long sentAt) {}

  /** A handler that waits for a slot. */
  record Queued(Grant grant, long startBy) {}

  /**
   * The Job's true state when a worker was deregistered, against which its exit code is checked.
   *
   * @param generation the Job's generation, or 0 if the Job was not complete
   * @param durable true if the Job's completion was durable
   * @param failed true if the Job had failed and that was durable
   */
  record Verdict(long generation, boolean durable, boolean failed) {
    static final Verdict NONE = new Verdict(0, false, false);
  }

  static ModelWorker named(String id, Setup setup) {
    MachineState start = PrefetchingWorkers.of(setup.ahead(), setup.slowDisk());
    if (setup.distant()) {
      start.distance.measured(1);
      start.distance.wantSpares(1, Model.GRID);
    }
    return new ModelWorker(
        id,
        start,
        0,
        Life.ALIVE,
        TreePVector.empty(),
        TreePVector.empty(),
        TreePMap.empty(),
        TreePVector.empty(),
        TreePMap.empty(),
        TreePMap.empty(),
        1,
        false,
        Verdict.NONE);
  }

  boolean running() {
    return life == Life.ALIVE;
  }

  ModelWorker step(MachineState next, long wake) {
    return new ModelWorker(
        id, next, wake, life, wire, inbox, handlers, queued, unacked, lanes, nextTag, fresh,
        verdict);
  }

  ModelWorker life(Life next) {
    return new ModelWorker(
        id, state, wakeAt, next, wire, inbox, handlers, queued, unacked, lanes, nextTag, fresh,
        verdict);
  }

  ModelWorker wire(PVector<Op> next) {
    return new ModelWorker(
        id, state, wakeAt, life, next, inbox, handlers, queued, unacked, lanes, nextTag, fresh,
        verdict);
  }

  ModelWorker sending(Op op) {
    return wire(wire.plus(op));
  }

  ModelWorker inbox(PVector<WorkerEvent> next) {
    return new ModelWorker(
        id, state, wakeAt, life, wire, next, handlers, queued, unacked, lanes, nextTag, fresh,
        verdict);
  }

  ModelWorker handlers(PSortedMap<Grant, Long> next) {
    return new ModelWorker(
        id, state, wakeAt, life, wire, inbox, next, queued, unacked, lanes, nextTag, fresh,
        verdict);
  }

  ModelWorker queued(PVector<Queued> next) {
    return new ModelWorker(
        id, state, wakeAt, life, wire, inbox, handlers, next, unacked, lanes, nextTag, fresh,
        verdict);
  }

  ModelWorker queue(
      PSortedMap<DeliveryId, Long> nextUnacked, PSortedMap<Integer, Integer> nextLanes) {
    return new ModelWorker(
        id,
        state,
        wakeAt,
        life,
        wire,
        inbox,
        handlers,
        queued,
        nextUnacked,
        nextLanes,
        nextTag,
        fresh,
        verdict);
  }

  ModelWorker tag(long next) {
    return new ModelWorker(
        id, state, wakeAt, life, wire, inbox, handlers, queued, unacked, lanes, next, fresh,
        verdict);
  }

  ModelWorker fresh(boolean next) {
    return new ModelWorker(
        id, state, wakeAt, life, wire, inbox, handlers, queued, unacked, lanes, nextTag, next,
        verdict);
  }

  ModelWorker verdict(Verdict next) {
    return new ModelWorker(
        id, state, wakeAt, life, wire, inbox, handlers, queued, unacked, lanes, nextTag, fresh,
        next);
  }

  /** Returns a lane that has unused credit, or 0 if there is none. */
  int laneWithCredit() {
    for (var lane : lanes.entrySet()) {
      long used =
          unacked.keySet().stream().filter(delivery -> delivery.lane() == lane.getKey()).count();
      if (used < lane.getValue()) {
        return lane.getKey();
      }
    }
    return 0;
  }
}
