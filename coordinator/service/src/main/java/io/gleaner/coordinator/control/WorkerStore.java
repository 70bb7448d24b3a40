package io.gleaner.coordinator.control;

import java.time.Duration;
import java.util.List;

/**
 * Where workers' records and objects' events are kept, and who may change them: the leader, by its
 * token. As durable as an {@link ObjectStore}, but for the latest events.
 */
public interface WorkerStore {
  /**
   * How long the lead lasts unless it is renewed. Every holder must ask for this duration, because
   * a request for a shorter one would shorten the current lead.
   */
  Duration LEAD_TIME = Duration.ofSeconds(10);

  /** Takes or renews the lead, for so long on the store's clock. A holder is one process. */
  LeadReply lead(String holder, Duration ttl);

  /** Gives the lead back; does nothing if another one leads by now. */
  void stepDown(long token);

  /** Keeps a worker's record, over an older one; false if another one leads by now. */
  boolean put(long token, WorkerRecord worker);

  /** Removes a worker's record, if it is there; false if another one leads by now. */
  boolean remove(long token, String uid);

  /** All workers, in the order of their starts. */
  List<WorkerRecord> workers();

  /** The events of an object, as they were kept; none if there is no such object. */
  List<Event> events(String uid);

  /** Replaces an object's events, if it is there and the token leads. Wakes nobody who waits. */
  void keep(long token, ObjectKey key, String uid, List<Event> events);

  /** The answer to a coordinator that wants to lead. */
  public sealed interface LeadReply {
    /** It leads. The token says so, and grows with every new leader, from 1. */
    record Leading(long token) implements LeadReply {}

    /** Another one leads, for so long unless it renews its lead. */
    record LedBy(String holder, long waitMillis) implements LeadReply {}
  }
}
