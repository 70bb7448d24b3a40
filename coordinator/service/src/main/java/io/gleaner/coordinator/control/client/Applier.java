package io.gleaner.coordinator.control.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gleaner.config.JobName;
import io.gleaner.coordinator.control.Kind;
import io.gleaner.coordinator.control.ObjectKey;
import io.gleaner.coordinator.control.ObjectStore;
import io.gleaner.coordinator.control.StoredObject;
import io.gleaner.coordinator.cron.CronJobSpec;
import io.gleaner.coordinator.cron.CronJobValidation;
import io.gleaner.coordinator.job.manifest.JobSpecJson;
import io.gleaner.coordinator.job.manifest.JobStatusJson;
import io.gleaner.coordinator.job.manifest.JobValidation;
import io.gleaner.coordinator.job.manifest.ValidationError;
import io.gleaner.coordinator.manifest.Manifest;
import io.gleaner.coordinator.manifest.WorkQueueSpec;
import io.gleaner.failure.GleanerException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Makes objects what files say. All is checked against what is there before the first is kept. */
public record Applier(ObjectStore store, KeptItems items) {
  /** Where kubectl keeps what was applied. */
  public static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  private static final String CREATED = "created";
  private static final ObjectReader OBJECTS = new ObjectMapper().readerFor(ObjectNode.class);

  /**
   * What happened to an object, or would happen to it in a dry run.
   *
   * @param action created, configured or unchanged
   */
  public record Outcome(StoredObject object, String action) {}

  /** Creates or updates objects. If any change is refused, nothing is stored. */
  public List<Outcome> apply(List<Manifest> manifests, boolean dryRun, Instant now) {
    return submit(manifests, true, dryRun, now);
  }

  /** Creates objects. If any of them exists already, nothing is stored. */
  public List<Outcome> create(List<Manifest> manifests, boolean dryRun, Instant now) {
    return submit(manifests, false, dryRun, now);
  }

  /** Makes a dry run without a store: checks the item files, and reports each object as new. */
  public static List<Outcome> checkOffline(List<Manifest> manifests, KeptItems items, Instant now) {
    List<Outcome> outcomes = new ArrayList<>();
    for (Manifest manifest : manifests) {
      String uid = keepItems(manifest, items);
      items.drop(uid);
      outcomes.add(new Outcome(newObject(manifest, uid, now), CREATED));
    }
    return outcomes;
  }

  /** Chooses a new object's uid, and copies a WorkQueueJob's items under it. */
  private static String keepItems(Manifest manifest, KeptItems items) {
    String uid = UUID.randomUUID().toString();
    if (manifest.key().kind() == Kind.WORK_QUEUE_JOB) {
      items.keep(
          new JobName(manifest.key().name()), uid, WorkQueueSpec.read(manifest.spec(), true));
    }
    return uid;
  }

  private List<Outcome> submit(
      List<Manifest> manifests, boolean mayUpdate, boolean dryRun, Instant now) {
    // Of those that are to be created, until that is tried.
    Map<ObjectKey, String> uids = new HashMap<>();
    try {
      for (Manifest manifest : manifests) {
        Optional<StoredObject> there = store.get(manifest.key());
        if (there.isEmpty()) {
          // Before the first is kept: a mistake in the items is one in the file.
          uids.put(manifest.key(), keepItems(manifest, items));
        } else if (mayUpdate) {
          check(there.get(), merged(there.get(), manifest));
        } else {
          throw alreadyExists(manifest.key());
        }
      }
      Map<ObjectKey, Outcome> outcomes = new HashMap<>();
      // ConfigMaps and Secrets go first, so that no worker starts without its new values.
      List<Manifest> ordered = new ArrayList<>(manifests);
      ordered.sort(Comparator.comparing(manifest -> !manifest.key().kind().holdsData()));
      for (Manifest manifest : ordered) {
        // After an error nobody knows whether it was created: its items stay.
        String uid = uids.remove(manifest.key());
        Outcome outcome = one(manifest, uid, mayUpdate, dryRun, now);
        if (uid != null && (dryRun || !outcome.action().equals(CREATED))) {
          items.drop(uid);
        }
        outcomes.putIfAbsent(manifest.key(), outcome);
      }
      return manifests.stream().map(manifest -> outcomes.get(manifest.key())).toList();
    } finally {
      uids.values().forEach(items::drop);
    }
  }

  private Outcome one(
      Manifest manifest, @Nullable String uid, boolean mayUpdate, boolean dryRun, Instant now) {
    while (true) {
      Optional<StoredObject> there = store.get(manifest.key());
      if (there.isEmpty()) {
        if (uid == null) {
          throw GleanerException.permanent(manifest.key() + " was just deleted: apply it again.");
        }
        StoredObject object = newObject(manifest, uid, now);
        Optional<StoredObject> created = dryRun ? Optional.of(object) : store.create(object);
        if (created.isPresent()) {
          return new Outcome(created.get(), CREATED);
        }
        continue;
      }
      if (!mayUpdate) {
        throw alreadyExists(manifest.key());
      }
      StoredObject before = there.get();
      ObjectNode wanted = merged(before, manifest);
      if (withoutLast(wanted).equals(withoutLast(before.manifest()))) {
        return new Outcome(before, "unchanged");
      }
      check(before, wanted);
      StoredObject changed = before.withManifest(wanted);
      Optional<StoredObject> stored = dryRun ? Optional.of(changed) : store.replace(changed);
      if (stored.isPresent()) {
        return new Outcome(stored.get(), "configured");
      }
    }
  }

  private static StoredObject newObject(Manifest manifest, String uid, Instant now) {
    ObjectNode json = withLast(manifest.document().deepCopy(), manifest);
    if (manifest.key().kind() == Kind.JOB) {
      JobSpecJson.fillCounts(json.withObjectProperty("spec"));
    }
    return StoredObject.created(manifest.key(), uid, now, json, null);
  }

  private static GleanerException alreadyExists(ObjectKey key) {
    return GleanerException.permanent(
        "Error from server (AlreadyExists): %s \"%s\" already exists"
            .formatted(key.kind().inGroup(key.kind().plural()), key.name()));
  }

  /** As {@code kubectl create job --from} does. A name that is unknown, or taken, is refused. */
  public Outcome createFrom(String cronJob, String name, boolean dryRun, Instant now) {
    StoredObject from = ObjectNames.object(store, new ObjectKey(Kind.CRON_JOB, cronJob));
    refuse(Kind.JOB, name, JobValidation.ofNew(name, from.jobSpec()));
    Map<String, String> byHand = Map.of("cronjob.kubernetes.io/instantiate", "manual");
    StoredObject job = instance(from, name, byHand, now);
    Optional<StoredObject> created = dryRun ? Optional.of(job) : store.create(job);
    if (created.isEmpty()) {
      throw GleanerException.permanent(
          "failed to create job: jobs.batch \"%s\" already exists".formatted(name));
    }
    return new Outcome(created.get(), CREATED);
  }

  /** A Job of a CronJob's template, to be created, with these annotations beside its own. */
  public static StoredObject instance(
      StoredObject cronJob, String name, Map<String, String> annotations, Instant now) {
    ObjectNode job = cronJob.manifest().objectNode();
    job.put("apiVersion", "batch/v1").put("kind", "Job");
    ObjectNode metadata = job.putObject("metadata");
    if (cronJob.spec().at("/jobTemplate/metadata") instanceof ObjectNode template) {
      metadata.setAll(template.deepCopy());
    }
    metadata.put("name", name);
    if (cronJob.manifest().path("metadata").has("namespace")) {
      metadata.set("namespace", cronJob.manifest().at("/metadata/namespace"));
    }
    ObjectNode notes = metadata.withObjectProperty("annotations");
    annotations.forEach(notes::put);
    job.set("spec", cronJob.jobSpec().deepCopy());
    JobSpecJson.fillCounts(job.withObjectProperty("spec"));
    return StoredObject.created(
        new ObjectKey(Kind.JOB, name), UUID.randomUUID().toString(), now, job, cronJob.asOwner());
  }

  private static ObjectNode merged(StoredObject there, Manifest manifest) {
    ObjectNode result = there.manifest().deepCopy();
    String last = result.path("metadata").path("annotations").path(LAST_APPLIED).asText("{}");
    try {
      merge(result, OBJECTS.readTree(last), manifest.document());
    } catch (JsonProcessingException e) {
      merge(result, result.objectNode(), manifest.document());
    }
    // Release c732534 gave a WorkQueueJob no default workingDir, and its template cannot change.
    if (there.key().kind() == Kind.WORK_QUEUE_JOB
        && !there.container().has("workingDir")
        && result.at("/spec/template/spec/containers/0") instanceof ObjectNode container) {
      container.remove("workingDir");
    }
    return withLast(result, manifest);
  }

  private static ObjectNode withLast(ObjectNode json, Manifest applied) {
    ObjectNode last = applied.document().deepCopy();
    if (applied.key().kind() == Kind.SECRET && last.get("data") instanceof ObjectNode data) {
      // The next merge needs only the keys, and an annotation is no place for the values.
      data.properties().forEach(entry -> entry.setValue(TextNode.valueOf("")));
    }
    json.withObject("/metadata/annotations").put(LAST_APPLIED, last.toString());
    return json;
  }

  private static ObjectNode withoutLast(ObjectNode json) {
    ObjectNode copy = json.deepCopy();
    copy.withObject("/metadata/annotations").remove(LAST_APPLIED);
    return copy;
  }

  /** kubectl's three-way merge: what the file no longer says goes, what others have set stays. */
  private static void merge(ObjectNode live, JsonNode last, ObjectNode wanted) {
    live.properties().removeIf(field -> last.has(field.getKey()) && !wanted.has(field.getKey()));
    for (Map.Entry<String, JsonNode> field : wanted.properties()) {
      JsonNode there = live.get(field.getKey());
      if (field.getValue() instanceof ObjectNode inner && there instanceof ObjectNode old) {
        merge(old, last.path(field.getKey()), inner);
      } else {
        live.set(field.getKey(), field.getValue().deepCopy());
      }
    }
  }

  /** Throws, in the API server's words, if the object must not become that. */
  private static void check(StoredObject there, ObjectNode wanted) {
    String name = there.key().name();
    if (there.deletion() != null) {
      throw GleanerException.permanent(
          there.key() + " is being deleted: wait until it is gone, then apply again.");
    }
    if (there.key().kind().holdsData()) {
      refuse(there.key().kind(), name, configChanges(there.manifest(), wanted));
      return;
    }
    ObjectNode after = (ObjectNode) wanted.path("spec");
    JsonNode before = before(there, after);
    List<ValidationError> errors =
        switch (there.key().kind()) {
          case JOB -> JobValidation.ofChanged(name, before, after);
          case CRON_JOB -> CronJobValidation.ofChanged(CronJobSpec.read(before), after);
          case WORK_QUEUE_JOB -> workQueue(name, (ObjectNode) before, after);
          case WORKER, CONFIG_MAP, SECRET ->
              throw new IllegalArgumentException(there.key() + " has no spec");
        };
    refuse(there.key().kind(), name, errors);
  }

  private static List<ValidationError> configChanges(ObjectNode before, ObjectNode after) {
    boolean immutable = before.path("immutable").asBoolean();
    return (immutable ? Stream.of("type", "data", "binaryData", "immutable") : Stream.of("type"))
        .filter(field -> !before.path(field).equals(after.path(field)))
        .map(
            field ->
                new ValidationError(field, "field is immutable; delete the object to change it"))
        .toList();
  }

  /** What it has beside a Job's fields never changes. */
  private static List<ValidationError> workQueue(String name, ObjectNode before, ObjectNode after) {
    List<ValidationError> errors =
        new ArrayList<>(
            JobValidation.ofChanged(name, WorkQueueSpec.job(before), WorkQueueSpec.job(after)));
    Set<String> own = new TreeSet<>();
    before.fieldNames().forEachRemaining(own::add);
    after.fieldNames().forEachRemaining(own::add);
    own.removeAll(WorkQueueSpec.JOB_FIELDS);
    own.stream()
        .filter(field -> !before.path(field).equals(after.path(field)))
        .forEach(f -> errors.add(new ValidationError("spec." + f, "field is immutable")));
    return errors;
  }

  /** The spec as it is, but for what may change while the Job is suspended. */
  private static JsonNode before(StoredObject there, ObjectNode after) {
    JsonNode spec = there.spec();
    boolean open =
        there.key().kind() != Kind.CRON_JOB
            && spec.path("suspend").asBoolean()
            && JobSpecJson.isTemplateOpen(JobStatusJson.read(there.status()));
    return open ? JobSpecJson.carried(spec, after) : spec;
  }

  private static void refuse(Kind kind, String name, List<ValidationError> errors) {
    if (!errors.isEmpty()) {
      throw GleanerException.permanent(
          ValidationError.answer(kind.inGroup(kind.text()), name, errors));
    }
  }
}
