package io.gleaner.worker.state;

import io.gleaner.ledger.AttemptOutcome;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerReply;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.queue.QueueEvent;
import java.util.List;

/** What can happen to a worker. */
public sealed interface WorkerEvent {
  /** Time has passed. */
  record Tick() implements WorkerEvent {}

  /** The ledger has answered; leases count from when the request was sent. */
  record Answered(LedgerRequest request, LedgerReply reply, long sentAt) implements WorkerEvent {}

  /** A heartbeat was lost. It is not sent again: by then it would say what is not so any more. */
  record Unanswered(LedgerRequest.Renew request) implements WorkerEvent {}

  /** Everything answered before the barrier was asked for is durable. */
  record BarrierPassed(long number) implements WorkerEvent {}

  /** The barrier says nothing. */
  record BarrierBroken(long number) implements WorkerEvent {}

  /** The queue has said something. */
  record OfQueue(QueueEvent event) implements WorkerEvent {}

  /**
   * A handler has ended, and nothing of it is left. For each start exactly one of this and {@link
   * HandlerNotStarted} comes.
   */
  record HandlerEnded(Grant grant, AttemptOutcome outcome, long tookMicros)
      implements WorkerEvent {}

  /** A chunk's run has ended, with its first items' outcomes; the next may still run, alone. */
  record ChunkEnded(Grant chunk, List<AttemptOutcome> outcomes, boolean running, long tookMicros)
      implements WorkerEvent {}

  /** A handler that was to be started has not been, and will not be. */
  record HandlerNotStarted(Grant grant) implements WorkerEvent {}

  /** No item can be run until a person has mended what the sentence says. */
  record HandlerUnusable(String why) implements WorkerEvent {}

  /** A hint: the Job has changed. */
  record JobChanged() implements WorkerEvent {}

  /** A hint: an idle worker would start the item as well. */
  record Straggler(long index) implements WorkerEvent {}

  /** A hint: its holder has given the item back or lost it, or one of two attempts decided it. */
  record Freed(long index) implements WorkerEvent {}

  /** The worker is asked to stop gracefully: what runs may take so long to finish. */
  record StopAsked(long drainMillis) implements WorkerEvent {}
}
