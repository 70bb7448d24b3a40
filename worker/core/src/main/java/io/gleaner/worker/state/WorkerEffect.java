package io.gleaner.worker.state;

import io.gleaner.failure.ExitCause;
import io.gleaner.failure.ExitCode;
import io.gleaner.item.WorkItem;
import io.gleaner.ledger.Grant;
import io.gleaner.ledger.LedgerRequest;
import io.gleaner.ledger.LedgerSpec;
import io.gleaner.queue.DeliveryId;
import java.util.List;

/** An action that the {@link WorkerMachine} asks the runtime to perform. */
public sealed interface WorkerEffect {
  /**
   * Sends a request to the ledger, and retries it until it is answered. Heartbeats are not retried.
   */
  record Send(LedgerRequest request) implements WorkerEffect {}

  /** Requests a durability barrier from the ledger. */
  record Barrier(long number) implements WorkerEffect {}

  /** Opens a lane: a queue consumer that may hold {@code credit} unacknowledged deliveries. */
  record OpenLane(int lane, int credit) implements WorkerEffect {}

  /** Stops new deliveries on a lane. Those already received can still be acknowledged. */
  record CancelLane(int lane) implements WorkerEffect {}

  /** Closes a lane that holds no deliveries. */
  record CloseLane(int lane) implements WorkerEffect {}

  /** Acknowledges a delivery, which removes it from the queue. */
  record Acknowledge(DeliveryId delivery) implements WorkerEffect {}

  /** Returns a delivery to the queue. */
  record GiveBack(DeliveryId delivery) implements WorkerEffect {}

  /** Moves a message that does not belong to this Job out of the Job's queue. */
  record SetAside(DeliveryId delivery, String why) implements WorkerEffect {}

  /**
   * Starts the handler for an item, or for the items of a chunk, as soon as slots are free. Nothing
   * is started after the time {@code startBy}.
   */
  record StartHandler(WorkItem item, Grant grant, int attempt, long startBy, int outOfMemory)
      implements WorkerEffect {}

  /**
   * Stops a chunk from starting more items. The running items continue under their own indexes,
   * with the chunk's fencing token.
   */
  record SplitChunk(Grant chunk) implements WorkerEffect {}

  /**
   * Lets the slots decide whether a chunk goes on, reports its finished items, or is split. Its
   * items may start until {@code startBy}.
   */
  record ReviewChunk(Grant chunk, long startBy) implements WorkerEffect {}

  /**
   * Publishes the given items and then acknowledges the delivery. They are a chunk's unfinished
   * items, or items that a handler found.
   */
  record Unpack(DeliveryId delivery, List<WorkItem> items) implements WorkerEffect {}

  /** Changes how many handlers may run at once. Running handlers are not affected. */
  record Resize(int slots) implements WorkerEffect {}

  /** Cancels the start of all handlers that are still waiting for a slot. */
  record WithdrawHandlers() implements WorkerEffect {}

  /** Answers this many {@link WorkerEvent.SlotsHeld} events. */
  record ReleaseSlots(int holds) implements WorkerEffect {}

  /** Tells the slots and the handler the Job's settings, at first and after each change. */
  record ApplySettings(LedgerSpec spec) implements WorkerEffect {}

  /** Sends the signal of --warn-signal to all running handlers. */
  record WarnHandlers() implements WorkerEffect {}

  /**
   * Stops a handler with SIGTERM, or with SIGKILL if {@code hard} is true. A handler that is still
   * waiting for a slot is never started.
   */
  record StopHandler(Grant grant, boolean hard) implements WorkerEffect {}

  /**
   * Reports that the ledger grants no items until the {@code bytes} of waiting results are
   * collected. The runtime warns the user if this lasts.
   */
  record ResultsWait(long bytes) implements WorkerEffect {}

  /** Reports that the worker's host is left out, so that the worker stays idle. */
  record HostLeftOut() implements WorkerEffect {}

  /**
   * Reports that an attempt, which was granted {@code ageMillis} ago, will have no outcome.
   *
   * @param leaseEnded false if the attempt was given up because the worker or its Job stops
   */
  record Discarded(WorkItem item, long ageMillis, boolean leaseEnded) implements WorkerEffect {}

  /** Ends the worker with an exit code and a message that explains it. */
  record Exit(ExitCode code, String sentence, ExitCause cause) implements WorkerEffect {
    /** The exit of a worker whose Job has disappeared without a trace. */
    public static final Exit JOB_GONE =
        new Exit(
            ExitCode.ERROR,
            "The Job's ledger is gone from Redis, or now belongs to another Job with the same name, so the worker cannot tell which items are done. It has acknowledged no items since. Check whether Redis was flushed or replaced.");

    /** The exit of a worker whose Job someone has deleted before its end. */
    public static final Exit JOB_DELETED =
        new Exit(ExitCode.ERROR, "The Job was deleted before it had ended.");

    /** Creates an exit for a reason on which no run acts. */
    public Exit(ExitCode code, String sentence) {
      this(code, sentence, ExitCause.OTHER);
    }
  }
}
