package io.gleaner.coordinator.applied.objects;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Stores applied objects. Implementations are thread-safe, and a change is durable when its method
 * returns.
 *
 * <p>Every method may throw a {@link io.gleaner.failure.GleanerException}. After a transient one,
 * the change may or may not have been made.
 */
public interface ObjectStore {
  /** Stores a new object and returns it with its version. Returns empty if the name is taken. */
  Optional<StoredObject> create(StoredObject object);

  Optional<StoredObject> get(ObjectKey key);

  /** Returns all Jobs, CronJobs and WorkQueueJobs, sorted by kind and name. */
  List<StoredObject> list();

  /** Returns the objects of one kind, sorted by name. This also lists ConfigMaps and Secrets. */
  List<StoredObject> list(Kind kind);

  /**
   * Stores a changed copy of an object that was read earlier, and returns it with its new version.
   * Returns empty if the stored object has changed since it was read.
   */
  Optional<StoredObject> replace(StoredObject changed);

  /**
   * Removes an object, but not the objects that it owns. Does nothing if no object has this key and
   * uid.
   */
  void remove(ObjectKey key, String uid);

  /**
   * Waits until the store's version exceeds {@code afterVersion} or the timeout passes, and returns
   * the current version. A store that was never changed has version 0.
   */
  long awaitChange(long afterVersion, Duration timeout);
}
