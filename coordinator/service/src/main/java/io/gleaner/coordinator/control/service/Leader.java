package io.gleaner.coordinator.control.service;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.concurrent.StoppedException;
import io.gleaner.coordinator.control.Event;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.control.ObjectStore;
import io.gleaner.coordinator.control.ProgramRunner;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.control.WorkerRecord;
import io.gleaner.coordinator.control.WorkerStore;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** What the leader works with, on this node; the token is 0 before there is a lead. */
record Leader(
    ObjectStore objects,
    WorkerStore workers,
    ProgramRunner runner,
    String node,
    Consumer<String> notices,
    long token) {
  void say(String sentence) {
    notices.accept(sentence);
  }

  Leader withToken(long lead) {
    return new Leader(objects, workers, runner, node, notices, lead);
  }

  /** The object that was meant; empty if it is gone, whoever has its name by now. */
  Optional<StoredObject> find(ObjectKey key, String uid) {
    return objects.get(key).filter(object -> object.uid().equals(uid));
  }

  /** Keeps a record; no word of it may be followed by an act before it is kept. */
  WorkerRecord put(WorkerRecord worker) {
    requireLead(workers.put(token, worker));
    return worker;
  }

  /** The object with this status, kept if it is new; empty if somebody has changed it since. */
  Optional<StoredObject> keep(StoredObject object, ObjectNode status) {
    StoredObject changed = object.withStatus(status);
    return isKept(object, status) ? Optional.of(object) : objects.replace(changed);
  }

  /** By their texts: Jackson tells equal numbers apart by the types that hold them. */
  static boolean isKept(StoredObject object, ObjectNode status) {
    return status.toString().equals(object.status().toString());
  }

  /** Forgets a worker that has ended, its log first: a record without one is found again. */
  void forget(WorkerRecord worker) {
    runner.forget(worker);
    requireLead(workers.remove(token, worker.uid()));
  }

  /** Where another coordinator leads, this one stops what it is about to do. */
  private static void requireLead(boolean leads) {
    if (!leads) {
      throw new StoppedException();
    }
  }

  void tell(StoredObject object, List<Event> told) {
    if (!told.isEmpty()) {
      List<Event> kept = workers.events(object.uid());
      for (Event event : told) {
        kept = Event.add(kept, event);
      }
      workers.keep(token, object.key(), object.uid(), kept);
    }
  }
}
