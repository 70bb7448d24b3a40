package io.gleaner.worker.runtime;

import io.gleaner.ledger.Ledger;
import io.gleaner.ledger.ScaleMessage;
import io.gleaner.worker.state.WorkerEvent;
import java.util.function.IntUnaryOperator;

/** Listens for the number of slots that the Job's run wants one worker to have. */
final class ResizeListener implements Ledger.Hints {
  private final String worker;
  private final Mailbox mailbox;
  private final IntUnaryOperator limit;

  // The largest number of slots that was asked for, and how many of those fit on this machine. Only
  // the worker's thread uses them.
  private int largest;
  private int fitting;

  /**
   * Creates a listener for a worker that starts with this many slots.
   *
   * @param limit returns how many of a larger number of slots the machine has room for
   */
  ResizeListener(String worker, int slots, IntUnaryOperator limit, Mailbox mailbox) {
    this.worker = worker;
    this.largest = slots;
    this.fitting = slots;
    this.limit = limit;
    this.mailbox = mailbox;
  }

  @Override
  public void scaling(ScaleMessage message) {
    if (message instanceof ScaleMessage.Slots slots) {
      Integer wanted = slots.byWorker().get(worker);
      if (wanted != null) {
        mailbox.run(() -> resize(wanted));
      }
    }
  }

  private void resize(int wanted) {
    // The run repeats its message while the worker has fewer slots, but the limit warns only once.
    if (wanted > largest) {
      largest = wanted;
      fitting = Math.max(fitting, limit.applyAsInt(wanted));
    }
    mailbox.deliver(new WorkerEvent.Resized(Math.min(wanted, fitting)));
  }
}
