package io.gleaner.coordinator.applied.loop;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.ProgramRunner;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.failure.Notices;
import java.util.List;
import java.util.Optional;

/**
 * The stores and the program runner that the leading coordinator works with, and the token that
 * authorizes its writes. The token is 0 until leadership is acquired.
 */
record Leader(
    ObjectStore objects,
    WorkerStore workers,
    ProgramRunner runner,
    String node,
    Notices notices,
    long token) {
  void say(String sentence) {
    notices.say(sentence);
  }

  Leader withToken(long lead) {
    return new Leader(objects, workers, runner, node, notices, lead);
  }

  /**
   * Returns the object with this key and uid. Returns empty if it is gone, even if a new object has
   * its name.
   */
  Optional<StoredObject> find(ObjectKey key, String uid) {
    return objects.get(key).filter(object -> object.uid().equals(uid));
  }

  /** Stores a worker's record and returns it. Callers must store a record before they act on it. */
  WorkerRecord put(WorkerRecord worker) {
    requireLead(workers.put(token, worker));
    return worker;
  }

  /**
   * Stores an object's status if it has changed, and returns the object. Returns empty if the
   * object was changed concurrently.
   */
  Optional<StoredObject> keep(StoredObject object, ObjectNode status) {
    StoredObject changed = object.withStatus(status);
    return hasStatus(object, status) ? Optional.of(object) : objects.replace(changed);
  }

  /**
   * Returns true if the object already has this status. It compares the JSON texts, because Jackson
   * treats equal numbers of different node types as unequal.
   */
  static boolean hasStatus(StoredObject object, ObjectNode status) {
    return status.toString().equals(object.status().toString());
  }

  /**
   * Deletes an ended worker's files and then its record. In that order, a crash in between leaves a
   * record from which the deletion is repeated.
   */
  void forget(WorkerRecord worker) {
    runner.forget(worker);
    requireLead(workers.remove(token, worker.uid()));
  }

  /**
   * Throws a {@link StoppedException} if a write was refused because another coordinator is now the
   * leader.
   */
  private static void requireLead(boolean leads) {
    if (!leads) {
      throw new StoppedException();
    }
  }

  void tell(StoredObject object, List<Event> events) {
    if (!events.isEmpty()) {
      List<Event> kept = workers.events(object.uid());
      for (Event event : events) {
        kept = Event.add(kept, event);
      }
      workers.keep(token, object.key(), object.uid(), kept);
    }
  }
}
