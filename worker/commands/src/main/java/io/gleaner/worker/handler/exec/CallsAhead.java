package io.gleaner.worker.handler.exec;

import io.gleaner.item.Bytes;
import io.gleaner.worker.handler.Assignment;
import io.gleaner.worker.handler.posix.PermitPipe;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The items that one attempt has taken from {@link Assignment#ahead} for the Python runner. The
 * runner needs a permit to begin each of them, so those that have not begun can be withdrawn at any
 * time. Thread-safe.
 */
final class CallsAhead {
  private List<Assignment> toSend;

  /** The number of items that have no permit, and that {@link #withdraw} has not yet reported. */
  private int held;

  /** The pipe that may hold permits for these items. */
  private @Nullable PermitPipe permits;

  private volatile int revoked;

  /**
   * Holds the items until they are sent.
   *
   * @param isBarred matches an item that must not be sent ahead, which also bars those after it
   */
  CallsAhead(List<Assignment> taken, Predicate<Bytes> isBarred) {
    held = taken.size();
    int count = 0;
    while (count < Math.min(held, PermitPipe.CAPACITY) && !isBarred.test(taken.get(count).item())) {
      count++;
    }
    toSend = taken.subList(0, count);
  }

  /** Issues a permit for each item that is to be sent, and returns those items, only once. */
  synchronized List<Assignment> send(PermitPipe pipe) {
    List<Assignment> sent = toSend;
    toSend = List.of();
    if (!sent.isEmpty()) {
      pipe.fill(sent.size());
      permits = pipe;
      held -= sent.size();
    }
    return sent;
  }

  /** Takes back the permits that the runner has not used. The pipe is never touched again. */
  synchronized void revoke() {
    if (permits != null) {
      revoked = permits.drain();
      held += revoked;
      permits = null;
    }
  }

  /** Returns the number of items that were sent, but to which the runner will not reply. */
  int revoked() {
    return revoked;
  }

  /** Makes sure that no further item begins, and returns the number of items that this frees. */
  synchronized int withdraw() {
    toSend = List.of();
    revoke();
    int withdrawn = held;
    held = 0;
    return withdrawn;
  }
}
