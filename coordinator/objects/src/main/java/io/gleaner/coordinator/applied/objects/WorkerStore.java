package io.gleaner.coordinator.applied.objects;

import java.time.Duration;
import java.util.List;

/**
 * Stores worker records and the events of objects, and elects the leading coordinator. Only the
 * leader may write, which it proves with its token. Changes are as durable as those of an {@link
 * ObjectStore}, except that a crash may lose the latest events.
 */
public interface WorkerStore {
  /**
   * How long leadership lasts unless it is renewed. Every caller must request this duration,
   * because a request for a shorter one would shorten the current leader's term.
   */
  Duration LEAD_TIME = Duration.ofSeconds(10);

  /**
   * Acquires or renews leadership for {@code ttl}, measured on the store's clock. {@code holder}
   * must be unique to the calling process.
   */
  LeadReply lead(String holder, Duration ttl);

  /** Gives up leadership. Does nothing if another coordinator has become the leader. */
  void stepDown(long token);

  /**
   * Creates or replaces a worker's record. Returns false if the token is no longer the leader's.
   */
  boolean put(long token, WorkerRecord worker);

  /**
   * Removes a worker's record, if it exists. Returns false if the token is no longer the leader's.
   */
  boolean remove(long token, String uid);

  /** Returns the workers of all Jobs, in order of creation. */
  List<WorkerRecord> workers();

  /**
   * Returns the stored events of the object with this uid, or an empty list if there is no such
   * object.
   */
  List<Event> events(String uid);

  /**
   * Replaces an object's events, if the object exists and the token is the leader's. This does not
   * wake callers of {@link ObjectStore#awaitChange}.
   */
  void keep(long token, ObjectKey key, String uid, List<Event> events);

  /** The result of a request for leadership. */
  public sealed interface LeadReply {
    /**
     * The caller is the leader. The token proves that; it starts at 1 and increases with each new
     * leader.
     */
    record Leading(long token) implements LeadReply {}

    /**
     * Another coordinator is the leader, for {@code waitMillis} more unless it renews its
     * leadership.
     */
    record LedBy(String holder, long waitMillis) implements LeadReply {}
  }
}
