package io.gleaner.coordinator.concurrent;

import io.gleaner.failure.GleanerException;
import io.gleaner.failure.Notices;
import io.gleaner.failure.ServerUnavailableException;
import java.util.HashMap;
import java.util.Map;

/**
 * A time during which calls fail. All threads of the process that wait for the same server share
 * one outage, so that its beginning and its end are each reported once.
 */
public final class Outage {
  /** The current outages, by server. Also the lock for the fields of every outage. */
  private static final Map<Object, Outage> CURRENT = new HashMap<>();

  private final Object server;
  private int waiting;

  private Outage(Object server) {
    this.server = server;
  }

  /**
   * Reports a transient error, unless another thread is already waiting for the same server. The
   * caller must later call either {@link #end} or {@link #leave}.
   */
  public static Outage join(GleanerException error, Notices notices) {
    Object server =
        error instanceof ServerUnavailableException known ? known.server() : new Object();
    Outage outage;
    boolean first;
    synchronized (CURRENT) {
      outage = CURRENT.computeIfAbsent(server, Outage::new);
      first = outage.waiting++ == 0;
    }
    if (first) {
      notices.say(RetryLoop.sentence(error) + RetryLoop.RETRYING);
    }
    return outage;
  }

  /** Reports that the server works again, unless another thread has already done so. */
  public void end(Notices notices) {
    boolean first;
    synchronized (CURRENT) {
      first = CURRENT.remove(server, this);
    }
    if (first) {
      notices.say("It works again.");
    }
  }

  /** Stops waiting without having reached the server. */
  public void leave() {
    synchronized (CURRENT) {
      if (--waiting == 0) {
        CURRENT.remove(server, this);
      }
    }
  }
}
