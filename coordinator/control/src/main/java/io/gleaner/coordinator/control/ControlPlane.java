package io.gleaner.coordinator.control;

import io.gleaner.coordinator.applied.client.AppliedItems;
import io.gleaner.coordinator.applied.client.ObjectEditor;
import io.gleaner.coordinator.applied.client.ObjectNames;
import io.gleaner.coordinator.applied.display.Description;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.applied.redis.RedisStore;
import io.gleaner.coordinator.job.files.JobFiles;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.notation.JobName;
import io.gleaner.statefolder.StateFolder;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneId;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A connection to the store that {@code gleaner apply} writes objects to and {@code gleaner
 * coordinator} watches.
 */
public record ControlPlane(ObjectStore objects, WorkerStore workers, Runnable closing)
    implements AutoCloseable {

  public static ControlPlane at(Endpoints servers, String role) {
    RedisStore store =
        RedisStore.connect(servers.ledgerUri(), RedisStore.DEFAULT, "gleaner-" + role);
    return new ControlPlane(store, store, store::close);
  }

  public ObjectEditor editor() {
    return new ObjectEditor(objects);
  }

  /**
   * Returns the keys of the objects that command-line arguments name. Throws if one of them does
   * not exist.
   */
  public List<ObjectKey> keys(List<String> words) {
    List<ObjectKey> keys = ObjectNames.applied(words);
    keys.forEach(this::object);
    return keys;
  }

  public StoredObject object(ObjectKey key) {
    return ObjectNames.object(objects, key);
  }

  public String describe(StoredObject object) {
    List<Event> events = workers.events(object.uid());
    return Description.of(object, events, ZoneId.systemDefault(), Instant.now());
  }

  @Override
  public void close() {
    closing.run();
  }

  /**
   * Returns the folder in which this machine's {@code gleaner coordinator} keeps the data of its
   * servers and workers.
   */
  public static StateFolder folder(Map<String, String> env) {
    return new StateFolder(
        new JobName("coordinator"), StateFolder.root(env).resolve("coordinator"));
  }

  public static AppliedItems items(Map<String, String> env) {
    return new AppliedItems(folder(env).file("workqueuejobs"));
  }

  /**
   * Returns the files that the coordinator keeps for an applied Job, or null if it has not
   * collected any results yet.
   */
  public static @Nullable JobFiles files(StoredObject job) {
    Path folder = Path.of(job.status().path("items").path("results").asText()).getParent();
    return folder == null
        ? null
        : new JobFiles(new StateFolder(new JobName(job.name()), folder), job.uid());
  }

  /** Returns the object key of a Job that was created with {@code gleaner apply}. */
  public static ObjectKey key(JobName job) {
    return new ObjectKey(Kind.WORK_QUEUE_JOB, job.value());
  }
}
