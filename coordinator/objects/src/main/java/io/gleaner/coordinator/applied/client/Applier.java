package io.gleaner.coordinator.applied.client;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.ObjectReader;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.gleaner.coordinator.applied.manifest.Manifest;
import io.gleaner.coordinator.applied.manifest.WorkQueueSpec;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.controller.cronjob.CronJobSpec;
import io.gleaner.coordinator.controller.cronjob.CronJobValidation;
import io.gleaner.coordinator.controller.job.spec.JobSpecJson;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import io.gleaner.coordinator.controller.job.spec.JobValidation;
import io.gleaner.coordinator.controller.job.spec.ValidationError;
import io.gleaner.failure.GleanerException;
import io.gleaner.notation.JobName;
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

/**
 * Creates and updates stored objects from manifests. It checks every manifest against the store
 * before it writes the first one.
 */
public record Applier(ObjectStore store, AppliedItems items) {
  /** The annotation in which kubectl records the manifest that was last applied. */
  public static final String LAST_APPLIED = "kubectl.kubernetes.io/last-applied-configuration";

  private static final String CREATED = "created";
  private static final ObjectReader OBJECTS = new ObjectMapper().readerFor(ObjectNode.class);

  /**
   * What happened to an object, or would happen to it in a dry run.
   *
   * @param action created, configured or unchanged
   * @param warning a warning about an effect that the user may not have intended
   */
  public record Outcome(StoredObject object, String action, Optional<String> warning) {
    Outcome(StoredObject object, String action) {
      this(object, action, Optional.empty());
    }
  }

  /** Creates or updates objects. If any change is refused, nothing is stored. */
  public List<Outcome> apply(List<Manifest> manifests, boolean dryRun, Instant now) {
    return submit(manifests, true, dryRun, now);
  }

  /** Creates objects. If any of them exists already, nothing is stored. */
  public List<Outcome> create(List<Manifest> manifests, boolean dryRun, Instant now) {
    return submit(manifests, false, dryRun, now);
  }

  /** Makes a dry run without a store: checks the item files, and reports each object as new. */
  public static List<Outcome> checkOffline(
      List<Manifest> manifests, AppliedItems items, Instant now) {
    NamespaceRules.requireNoClash(manifests);
    List<Outcome> outcomes = new ArrayList<>();
    for (Manifest manifest : manifests) {
      String uid = keepItems(manifest, items);
      items.drop(uid);
      outcomes.add(new Outcome(newObject(manifest, uid, now), CREATED));
    }
    return outcomes;
  }

  /**
   * Chooses a new object's uid and returns it. A WorkQueueJob's item file is copied into the folder
   * for that uid.
   */
  private static String keepItems(Manifest manifest, AppliedItems items) {
    String uid = UUID.randomUUID().toString();
    if (manifest.key().kind() == Kind.WORK_QUEUE_JOB) {
      items.keep(
          new JobName(manifest.key().name()), uid, WorkQueueSpec.read(manifest.spec(), true));
    }
    return uid;
  }

  private List<Outcome> submit(
      List<Manifest> manifests, boolean mayUpdate, boolean dryRun, Instant now) {
    NamespaceRules.requireNoClash(manifests);
    // The uids of new objects whose creation has not been attempted yet. On failure, their copied
    // items are deleted.
    Map<ObjectKey, String> uids = new HashMap<>();
    try {
      for (Manifest manifest : manifests) {
        Optional<StoredObject> existing = stored(manifest);
        if (existing.isEmpty()) {
          // Copy the items before any object is stored, so that a bad item rejects the whole
          // manifest file.
          uids.put(manifest.key(), keepItems(manifest, items));
        } else if (mayUpdate) {
          check(existing.get(), merged(existing.get(), manifest));
        } else {
          throw alreadyExists(manifest.key());
        }
      }
      Map<ObjectKey, Outcome> outcomes = new HashMap<>();
      // ConfigMaps and Secrets go first, so that no worker starts without its new values.
      List<Manifest> ordered = new ArrayList<>(manifests);
      ordered.sort(Comparator.comparing(manifest -> !manifest.key().kind().holdsData()));
      for (Manifest manifest : ordered) {
        // Remove the uid first: after an error the object may exist, so its items must not be
        // deleted.
        String uid = uids.remove(manifest.key());
        Outcome outcome = submitOne(manifest, uid, mayUpdate, dryRun, now);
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

  private Outcome submitOne(
      Manifest manifest, @Nullable String uid, boolean mayUpdate, boolean dryRun, Instant now) {
    while (true) {
      Optional<StoredObject> existing = stored(manifest);
      if (existing.isEmpty()) {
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
      StoredObject before = existing.get();
      ObjectNode wanted = merged(before, manifest);
      if (withoutLastApplied(wanted).equals(withoutLastApplied(before.manifest()))) {
        return new Outcome(before, "unchanged");
      }
      check(before, wanted);
      StoredObject changed = before.withManifest(wanted);
      Optional<StoredObject> stored = dryRun ? Optional.of(changed) : store.replace(changed);
      if (stored.isPresent()) {
        return new Outcome(
            stored.get(), "configured", NamespaceRules.warningForUpdate(before, manifest));
      }
    }
  }

  /**
   * Returns the stored object of a manifest. Throws if an object of that name exists in another
   * namespace.
   */
  private Optional<StoredObject> stored(Manifest manifest) {
    Optional<StoredObject> existing = store.get(manifest.key());
    existing.ifPresent(object -> NamespaceRules.requireNoClash(object, manifest));
    return existing;
  }

  private static StoredObject newObject(Manifest manifest, String uid, Instant now) {
    ObjectNode json = withLastApplied(manifest.document().deepCopy(), manifest);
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

  /**
   * Creates a Job from a CronJob, as {@code kubectl create job --from} does. Throws if the CronJob
   * does not exist, or if the Job's name is invalid or taken.
   */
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

  /**
   * Builds a Job from a CronJob's template and adds the given annotations. The Job is not stored.
   */
  public static StoredObject instance(
      StoredObject cronJob, String name, Map<String, String> annotations, Instant now) {
    ObjectNode job = cronJob.manifest().objectNode();
    job.put("apiVersion", "batch/v1").put("kind", "Job");
    ObjectNode metadata = job.putObject("metadata");
    if (cronJob.spec().at("/jobTemplate/metadata") instanceof ObjectNode template) {
      metadata.setAll(template.deepCopy());
    }
    metadata.put("name", name).remove("namespace");
    copyNamespace(cronJob, job);
    ObjectNode jobAnnotations = metadata.withObjectProperty("annotations");
    annotations.forEach(jobAnnotations::put);
    job.set("spec", cronJob.jobSpec().deepCopy());
    JobSpecJson.fillCounts(job.withObjectProperty("spec"));
    return StoredObject.created(
        new ObjectKey(Kind.JOB, name), UUID.randomUUID().toString(), now, job, cronJob.asOwner());
  }

  private static void copyNamespace(StoredObject from, ObjectNode manifest) {
    if (from.namespace().isNamed()) {
      manifest.withObjectProperty("metadata").put("namespace", from.namespace().name());
    }
  }

  private static ObjectNode merged(StoredObject existing, Manifest manifest) {
    ObjectNode result = existing.manifest().deepCopy();
    String last = result.path("metadata").path("annotations").path(LAST_APPLIED).asText("{}");
    try {
      merge(result, OBJECTS.readTree(last), manifest.document());
    } catch (JsonProcessingException e) {
      merge(result, result.objectNode(), manifest.document());
    }
    // An object keeps its namespace even if the manifest no longer names it.
    copyNamespace(existing, result);
    // Release 0.1.0-SNAPSHOT (2026-11-28) gave a WorkQueueJob no default workingDir, and its
    // template cannot change.
    if (existing.key().kind() == Kind.WORK_QUEUE_JOB
        && !existing.container().has("workingDir")
        && result.at("/spec/template/spec/containers/0") instanceof ObjectNode container) {
      container.remove("workingDir");
    }
    return withLastApplied(result, manifest);
  }

  private static ObjectNode withLastApplied(ObjectNode json, Manifest applied) {
    ObjectNode last = applied.document().deepCopy();
    if (applied.key().kind() == Kind.SECRET && last.get("data") instanceof ObjectNode data) {
      // Blank the Secret's values, which must not appear in an annotation. The next merge needs
      // only the keys.
      data.properties().forEach(entry -> entry.setValue(TextNode.valueOf("")));
    }
    json.withObject("/metadata/annotations").put(LAST_APPLIED, last.toString());
    return json;
  }

  private static ObjectNode withoutLastApplied(ObjectNode json) {
    ObjectNode copy = json.deepCopy();
    copy.withObject("/metadata/annotations").remove(LAST_APPLIED);
    return copy;
  }

  /**
   * Performs kubectl's three-way merge on {@code live}. Fields that were removed from the file
   * since it was last applied are deleted, and fields that others have set are kept.
   */
  private static void merge(ObjectNode live, JsonNode last, ObjectNode wanted) {
    live.properties().removeIf(field -> last.has(field.getKey()) && !wanted.has(field.getKey()));
    for (Map.Entry<String, JsonNode> field : wanted.properties()) {
      JsonNode existing = live.get(field.getKey());
      if (field.getValue() instanceof ObjectNode inner && existing instanceof ObjectNode old) {
        merge(old, last.path(field.getKey()), inner);
      } else {
        live.set(field.getKey(), field.getValue().deepCopy());
      }
    }
  }

  /**
   * Throws if the stored object may not be changed to {@code wanted}. Validation errors use the
   * wording of the Kubernetes API server.
   */
  private static void check(StoredObject existing, ObjectNode wanted) {
    String name = existing.key().name();
    if (existing.deletion() != null) {
      throw GleanerException.permanent(
          existing.key() + " is being deleted: wait until it is gone, then apply again.");
    }
    if (existing.key().kind().holdsData()) {
      refuse(existing.key().kind(), name, configChanges(existing.manifest(), wanted));
      return;
    }
    ObjectNode after = (ObjectNode) wanted.path("spec");
    JsonNode before = before(existing, after);
    List<ValidationError> errors =
        switch (existing.key().kind()) {
          case JOB -> JobValidation.ofChanged(name, before, after);
          case CRON_JOB -> CronJobValidation.ofChanged(CronJobSpec.read(before), after);
          case WORK_QUEUE_JOB -> workQueue(name, (ObjectNode) before, after);
          case WORKER, CONFIG_MAP, SECRET ->
              throw new IllegalArgumentException(existing.key() + " has no spec");
        };
    refuse(existing.key().kind(), name, errors);
  }

  private static List<ValidationError> configChanges(ObjectNode before, ObjectNode after) {
    boolean immutable = before.path("immutable").asBoolean();
    return (immutable ? Stream.of("type", "data", "binaryData", "immutable") : Stream.of("type"))
        .filter(field -> !before.path(field).equals(after.path(field)))
        .map(field ->
            new ValidationError(field, "field is immutable; delete the object to change it"))
        .toList();
  }

  /**
   * Validates a change to a WorkQueueJob. The fields that it shares with a Job follow the Job's
   * rules, and all others are immutable.
   */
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

  /**
   * Returns the stored spec that an update is compared with. If the Job is suspended and its
   * template may change, the changeable fields are taken from {@code after}, so they pass the
   * comparison.
   */
  private static JsonNode before(StoredObject existing, ObjectNode after) {
    JsonNode spec = existing.spec();
    boolean open =
        existing.key().kind() != Kind.CRON_JOB
            && spec.path("suspend").asBoolean()
            && JobSpecJson.isTemplateOpen(JobStatusJson.read(existing.status()));
    return open ? JobSpecJson.carried(spec, after) : spec;
  }

  private static void refuse(Kind kind, String name, List<ValidationError> errors) {
    if (!errors.isEmpty()) {
      throw GleanerException.permanent(
          ValidationError.answer(kind.inGroup(kind.text()), name, errors));
    }
  }
}
