package io.gleaner.worker.runtime;

import io.gleaner.worker.state.MachineState;
import io.gleaner.worker.state.WorkerEvent;

/**
 * Keeps a worker's isolated items waiting until the workers of other Jobs in the same process run
 * nothing. Each period in which the worker has such an item is a request with a new number, so an
 * answer that comes late cannot apply to the next one.
 */
public final class IsolationGate {
  private final Mailbox mailbox;
  private long requests;
  private volatile long request;

  IsolationGate(Mailbox mailbox) {
    this.mailbox = mailbox;
    mailbox.post(new WorkerEvent.NeighboursChanged(/* busy= */ true));
  }

  /** Returns the number of the current request, or 0. May be called from any thread. */
  public long request() {
    return request;
  }

  /** Promises that no neighbour runs an item while this request lasts. Any thread may call it. */
  public void open(long number) {
    mailbox.run(() -> {
      if (number == request) {
        mailbox.deliver(new WorkerEvent.NeighboursChanged(/* busy= */ false));
      }
    });
  }

  /** Called on the worker's thread after each step. */
  void follow(MachineState state) {
    boolean isNeeded = state.needsIdleNeighbours();
    if (isNeeded && request == 0) {
      request = ++requests;
    } else if (!isNeeded && request != 0) {
      mailbox.deliver(new WorkerEvent.NeighboursChanged(/* busy= */ true));
      request = 0;
    }
  }
}
