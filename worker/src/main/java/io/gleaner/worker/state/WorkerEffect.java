package io.gleaner.worker.state;

import io.gleaner.failure.ExitCode;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.DeliveryId;
import java.util.List;

/** What a worker wants done. */
public sealed interface WorkerEffect {
  /** Send it, again and again until it is answered. */
  record Send(LedgerRequest request) implements WorkerEffect {}

  /** Ask for a durability barrier. */
  record Barrier(long number) implements WorkerEffect {}

  /** Open a lane. */
  record OpenLane(int lane, int credit) implements WorkerEffect {}

  /** End a lane's supply; its deliveries stay. */
  record CancelLane(int lane) implements WorkerEffect {}

  /** Close a lane that holds nothing. */
  record CloseLane(int lane) implements WorkerEffect {}

  /** Acknowledge a delivery. */
  record Acknowledge(DeliveryId delivery) implements WorkerEffect {}

  /** Give a delivery back to the queue. */
  record GiveBack(DeliveryId delivery) implements WorkerEffect {}

  /** Move a message that is not this Job's aside. */
  record SetAside(DeliveryId delivery, String why) implements WorkerEffect {}

  /** Start the item's handler, or a chunk's in turn, once a slot is free, but not after startBy. */
  record StartHandler(WorkItem item, Grant grant, int attempt, long startBy)
      implements WorkerEffect {}

  /** Start no more items of a chunk. What runs goes on by its own index, with the chunk's token. */
  record SplitChunk(Grant chunk) implements WorkerEffect {}

  /** Publish these items, of a chunk or found by one, then acknowledge the delivery. */
  record Unpack(DeliveryId delivery, List<WorkItem> items) implements WorkerEffect {}

  /** Start none of the handlers that wait for a slot. */
  record WithdrawHandlers() implements WorkerEffect {}

  /** Stop a handler, or do not start it if it waits for a slot: TERM, or KILL when hard. */
  record StopHandler(Grant grant, boolean hard) implements WorkerEffect {}

  /** No item is granted until results are collected: a person may have to be told. */
  record ResultsWait(long bytes) implements WorkerEffect {}

  /** End the process. */
  record Exit(ExitCode code, String sentence) implements WorkerEffect {}
}
