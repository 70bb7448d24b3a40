package io.gleaner.ledger;

import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * One Job's ledger, as one process uses it: over one connection, in the order of the calls. It
 * starts without knowing the Job's uid and learns it from the first {@link LedgerReply.Opened} or
 * {@link LedgerReply.Registered}; from then on every request names it.
 */
public interface Ledger extends AutoCloseable {
  /**
   * Sends a request to the ledger.
   *
   * @return the reply. It fails with a transient {@link io.gleaner.failure.GleanerException} if the
   *     connection broke first; the request may or may not have been executed, so the caller should
   *     send it again. It fails with a configuration error if the server refuses the caller.
   */
  CompletionStage<LedgerReply> send(LedgerRequest request);

  /**
   * Starts a durability barrier, which completes once every change that was confirmed on this
   * connection before the call would survive a Redis crash. If the barrier fails, those changes may
   * be lost, and the caller must ask the ledger again.
   */
  CompletionStage<@Nullable Void> barrier();

  /**
   * Reads the state of the server. This writes nothing and waits for no barrier, so it also works
   * while the server refuses writes. It fails as {@link #send} does.
   */
  CompletionStage<WriteConditions> serverState();

  /**
   * Registers a listener for notifications of changes to the Job. Notifications can be lost, so the
   * listener should read the state again after {@link Hints#connected}.
   */
  void subscribe(Hints listener);

  /**
   * Registers a listener that is called when results may be waiting: after connecting, when a
   * result is added while none was waiting, and when a {@link LedgerRequest.Discard} leaves some
   * behind. A server may refuse these notifications, so the caller must also poll.
   */
  void subscribeToResults(Runnable listener);

  /** Returns the Job's streams of bytes, which use this connection. */
  ByteStreams streams();

  /** Closes the connection. */
  @Override
  void close();

  /**
   * Receives best-effort notifications from the ledger. The methods are called on the adapter's
   * threads.
   */
  interface Hints {
    /** Called after connecting or reconnecting. Earlier notifications may have been missed. */
    default void connected() {
      changed();
    }

    /** Called with the reason when the connection is lost. The ledger reconnects automatically. */
    default void disconnected(String why) {}

    /**
     * Called when the Job was opened, changed, paused, suspended or resumed, has ended, or became
     * quiescent.
     */
    default void changed() {}

    /**
     * Called when an item was released, lost its lease or finished. A worker that is waiting to
     * claim the item can do so now.
     */
    default void freed(long index) {}

    /**
     * Called when an idle worker wants to start a backup attempt of a slow item. The worker that
     * runs the item requeues its delivery, and a worker that has a parked delivery of it claims it.
     */
    default void straggler(long index) {}

    /** Called when items may be waiting for another host; see {@link LedgerRequest.TakeOffers}. */
    default void offered() {}

    /** Called when a process has announced a message about scaling, this process included. */
    default void scaling(ScaleMessage message) {}

    /** Called when attempts that were running have ended without an outcome. */
    default void discarded(DiscardedWork work) {}
  }
}
