package io.gleaner.worker.state;

import io.gleaner.item.WorkItem;
import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.QueueEvent;
import java.util.List;

/** An input to the {@link WorkerMachine}. */
public sealed interface WorkerEvent {
  /** Time has passed, and nothing else has happened. */
  record Tick() implements WorkerEvent {}

  /**
   * The ledger has replied to a request. Leases in the reply are measured from {@code sentAt}, the
   * time at which the request was sent.
   */
  record Answered(LedgerRequest request, LedgerReply reply, long sentAt) implements WorkerEvent {}

  /**
   * A heartbeat got no reply. It is not resent, because its list of grants would be out of date.
   */
  record Unanswered(LedgerRequest.Renew request) implements WorkerEvent {}

  /**
   * The ledger is overloaded, so the worker is to claim nothing before the given time. A time that
   * has passed ends the pause.
   */
  record ClaimsPaused(long until) implements WorkerEvent {}

  /** The shortest round trip to the ledger has changed. It is given as 0 if the ledger is near. */
  record DistanceMeasured(long roundTripMillis) implements WorkerEvent {}

  /**
   * A barrier has passed: everything that the ledger answered before the barrier was requested is
   * durable.
   */
  record BarrierPassed(long number) implements WorkerEvent {}

  /** A barrier has failed, so the ledger's earlier replies may not be durable. */
  record BarrierBroken(long number) implements WorkerEvent {}

  /** The queue has reported an event. */
  record OfQueue(QueueEvent event) implements WorkerEvent {}

  /**
   * A handler has ended, and none of its processes is left. Every requested start of a single item
   * leads to either this event or {@link HandlerNotStarted}, exactly once.
   */
  record HandlerEnded(Grant grant, AttemptOutcome outcome, long tookMicros)
      implements WorkerEvent {}

  /**
   * Items of a running chunk have succeeded, and have found no new items.
   *
   * @param tookMicros the sum of their durations
   */
  record ChunkAdvanced(Grant chunk, List<ItemOutcome> done, long tookMicros)
      implements WorkerEvent {}

  /**
   * A chunk's run has ended.
   *
   * @param outcomes those of the finished items that no {@link ChunkAdvanced} has reported
   * @param running the indexes of the items that are still running, now as single items
   * @param tookMicros the sum of the durations of both kinds of item
   */
  record ChunkEnded(Grant chunk, List<ItemOutcome> outcomes, List<Long> running, long tookMicros)
      implements WorkerEvent {}

  /**
   * A chunk starts no more items, but some are still running. The slots that it does not use need
   * other work.
   */
  record ChunkLingers(Grant chunk) implements WorkerEvent {}

  /**
   * The slots start nothing until {@link WorkerEffect.ReleaseSlots}, because the outcome that they
   * have just reported may pause or fail the Job.
   */
  record SlotsHeld() implements WorkerEvent {}

  /** The outcome of one item of a chunk. */
  record ItemOutcome(WorkItem item, AttemptOutcome outcome) {}

  /** A handler whose start was requested has not been started and never will be. */
  record HandlerNotStarted(Grant grant) implements WorkerEvent {}

  /**
   * The handler cannot run any item until the user fixes the problem that {@code why} describes.
   */
  record HandlerUnusable(String why) implements WorkerEvent {}

  /**
   * The ledger has notified the worker that the Job has changed. The notification is only a hint
   * and may be lost.
   */
  record JobChanged() implements WorkerEvent {}

  /**
   * The ledger has notified the worker that an idle worker wants to start a backup attempt of this
   * item.
   */
  record Straggler(long index) implements WorkerEvent {}

  /** The ledger has announced that items may be waiting for another host. */
  record Offered() implements WorkerEvent {}

  /**
   * The ledger has notified the worker that a lease on this item has ended: its holder released or
   * lost it, or one of two concurrent attempts finished the item.
   */
  record Freed(long index) implements WorkerEvent {}

  /**
   * The run was scaled, and the worker is to run this many items at once. With 0 slots, it exits
   * once its running items have finished.
   */
  record Resized(int slots) implements WorkerEvent {}

  /**
   * The worker shares its process with the workers of other Jobs. They may now be running items, or
   * they run none until this worker's isolated item has ended.
   */
  record NeighboursChanged(boolean busy) implements WorkerEvent {}

  /** The worker has lost sight of its run, or has found it again. */
  record Orphaned(boolean orphaned) implements WorkerEvent {}

  /** The worker learns the limits of the allocation that it runs in. */
  record Limited(AllocationLimits limits) implements WorkerEvent {}

  /** The batch system says how much time the allocation has left now. */
  record TimeLeft(long millis) implements WorkerEvent {}

  /** The worker has not run for at least this long, as when its allocation was suspended. */
  record Overslept(long millis) implements WorkerEvent {}

  /** The run has announced that it will be away until it is started again, or it is back. */
  record Handover(boolean underWay) implements WorkerEvent {}

  /** The worker learns that its items differ in their needs. */
  record Sized(WorkerSize size) implements WorkerEvent {}

  /** The worker is asked to stop gracefully. Running items get {@code drainMillis} to finish. */
  record StopAsked(long drainMillis) implements WorkerEvent {}

  /**
   * Another program has sent SIGTERM to all processes of the worker. The worker stops as after
   * {@link StopAsked}, and its running items have already been told to stop.
   */
  record CommandsSignalled(long drainMillis) implements WorkerEvent {}
}
