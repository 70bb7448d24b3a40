package io.gleaner.coordinator.applied.objects;

import io.gleaner.coordinator.applied.objects.WorkerStore.LeadReply;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory object store and worker store. Several coordinators can share one instance, as they
 * would share one Redis.
 */
@NullMarked
public final class MemoryStore implements ObjectStore, WorkerStore {
  private final Map<String, StoredObject> objects = new TreeMap<>();
  private final Map<String, WorkerRecord> workers = new TreeMap<>();
  private final Map<String, List<Event>> events = new TreeMap<>();
  private long version;
  private long token;
  private @Nullable String leader;
  private long leadEndsNanos;

  @Override
  public synchronized Optional<StoredObject> create(StoredObject object) {
    return objects.containsKey(object.key().toString()) ? Optional.empty() : keep(object);
  }

  @Override
  public synchronized Optional<StoredObject> get(ObjectKey key) {
    return Optional.ofNullable(objects.get(key.toString()));
  }

  @Override
  public synchronized List<StoredObject> list() {
    return objects.values().stream()
        .filter(object -> !object.key().kind().holdsData())
        .sorted(Comparator.comparing(object -> object.key().kind()))
        .toList();
  }

  @Override
  public synchronized List<StoredObject> list(Kind kind) {
    return objects.values().stream().filter(object -> object.key().kind() == kind).toList();
  }

  @Override
  public synchronized Optional<StoredObject> replace(StoredObject changed) {
    @Nullable StoredObject there = objects.get(changed.key().toString());
    boolean same =
        there != null
            && there.uid().equals(changed.uid())
            && there.resourceVersion() == changed.resourceVersion();
    return same ? keep(changed) : Optional.empty();
  }

  @Override
  public synchronized void remove(ObjectKey key, String uid) {
    @Nullable StoredObject there = objects.get(key.toString());
    if (there != null && there.uid().equals(uid)) {
      objects.remove(key.toString());
      events.remove(uid);
      changed();
    }
  }

  @Override
  public synchronized long awaitChange(long afterVersion, Duration timeout) {
    long end = System.nanoTime() + timeout.toNanos();
    try {
      for (long left = timeout.toNanos();
          version <= afterVersion && left > 0;
          left = end - System.nanoTime()) {
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    return version;
  }

  @Override
  public synchronized LeadReply lead(String holder, Duration ttl) {
    long now = System.nanoTime();
    if (leader != null && !leader.equals(holder) && leadEndsNanos > now) {
      return new LeadReply.LedBy(leader, (leadEndsNanos - now) / 1_000_000);
    }
    if (!holder.equals(leader)) {
      leader = holder;
      token++;
    }
    leadEndsNanos = now + ttl.toNanos();
    return new LeadReply.Leading(token);
  }

  /** Ends the current leader's term, as if the leader had died and its time had run out. */
  public synchronized void expireLead() {
    leadEndsNanos = System.nanoTime();
  }

  @Override
  public synchronized void stepDown(long old) {
    if (token == old) {
      leader = null;
    }
  }

  @Override
  public synchronized boolean put(long by, WorkerRecord worker) {
    if (by != token || leader == null) {
      return false;
    }
    workers.put(worker.uid(), worker);
    changed();
    return true;
  }

  @Override
  public synchronized boolean remove(long by, String uid) {
    if (by != token || leader == null) {
      return false;
    }
    workers.remove(uid);
    changed();
    return true;
  }

  @Override
  public synchronized List<WorkerRecord> workers() {
    return workers.values().stream()
        .sorted(
            Comparator.comparing(WorkerRecord::createdAt).thenComparingLong(WorkerRecord::ordinal))
        .toList();
  }

  @Override
  public synchronized List<Event> events(String uid) {
    return events.getOrDefault(uid, List.of());
  }

  @Override
  public synchronized void keep(long by, ObjectKey key, String uid, List<Event> told) {
    @Nullable StoredObject there = objects.get(key.toString());
    if (by == token && leader != null && there != null && there.uid().equals(uid)) {
      events.put(uid, List.copyOf(told));
    }
  }

  private Optional<StoredObject> keep(StoredObject object) {
    StoredObject kept = object.at(changed());
    objects.put(object.key().toString(), kept);
    return Optional.of(kept);
  }

  private long changed() {
    version++;
    notifyAll();
    return version;
  }
}
