package io.gleaner.coordinator.applied.objects;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.notation.KubernetesWord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An applied object as the store holds it.
 *
 * @param uid a unique id without spaces; a later object with the same name gets a different one
 * @param resourceVersion the store's version at the object's last change, or 0 before it is stored;
 *     every change in the store increases that version
 * @param generation starts at 1 and increases with every change of {@code spec}
 * @param manifest the validated manifest; callers must not modify it
 * @param status the state that the coordinator has recorded, initially empty; callers must not
 *     modify it
 * @param owner the object that owns this one, or null
 * @param deletion the pending request to delete the object, or null
 */
public record StoredObject(
    ObjectKey key,
    String uid,
    long resourceVersion,
    long generation,
    Instant createdAt,
    ObjectNode manifest,
    ObjectNode status,
    @Nullable Owner owner,
    @Nullable Deletion deletion) {
  /** The annotation that makes a WorkQueueJob's running items finish before it is suspended. */
  public static final String FINISH_ANNOTATION = "gleaner.io/finish-running-items";

  /** Returns a new object that has not been stored yet. */
  public static StoredObject created(
      ObjectKey key, String uid, Instant now, ObjectNode manifest, @Nullable Owner owner) {
    return new StoredObject(key, uid, 0, 1, now, manifest, manifest.objectNode(), owner, null);
  }

  /** Returns a copy with the given manifest. The generation increases if the spec differs. */
  public StoredObject withManifest(ObjectNode changed) {
    long next = changed.path("spec").equals(spec()) ? generation : generation + 1;
    return new StoredObject(
        key, uid, resourceVersion, next, createdAt, changed, status, owner, deletion);
  }

  /**
   * Returns a copy in which {@code edit} has changed the part of the manifest at a JSON pointer.
   */
  public StoredObject edited(String pointer, Consumer<ObjectNode> edit) {
    ObjectNode changed = manifest.deepCopy();
    edit.accept(changed.withObject(pointer));
    return withManifest(changed);
  }

  /** Returns true if the object has the {@link #FINISH_ANNOTATION}. */
  public boolean finishesRunningItems() {
    return manifest.at("/metadata/annotations").path(FINISH_ANNOTATION).asBoolean();
  }

  /** Returns a copy with the given status. */
  public StoredObject withStatus(ObjectNode changed) {
    return new StoredObject(
        key, uid, resourceVersion, generation, createdAt, manifest, changed, owner, deletion);
  }

  /**
   * Returns a copy that is marked for deletion. If the object is already marked, the policy is
   * replaced and the time of the first request is kept.
   */
  public StoredObject deleting(Deletion.Policy policy, Instant now) {
    Deletion asked = new Deletion(deletion == null ? now : deletion.requestedAt(), policy);
    return new StoredObject(
        key, uid, resourceVersion, generation, createdAt, manifest, status, owner, asked);
  }

  /** Returns a copy that has no owner. */
  public StoredObject orphaned() {
    return new StoredObject(
        key, uid, resourceVersion, generation, createdAt, manifest, status, null, deletion);
  }

  /** Returns a copy with the given resource version. */
  public StoredObject at(long version) {
    return new StoredObject(
        key, uid, version, generation, createdAt, manifest, status, owner, deletion);
  }

  /** Returns the reference that Jobs and workers use to name this object as their owner. */
  public Owner asOwner() {
    return new Owner(key, uid);
  }

  /** Returns true if {@code other} owns this object. */
  public boolean belongsTo(StoredObject other) {
    return other.asOwner().equals(owner);
  }

  /** Returns the object's {@code metadata.name}. */
  public String name() {
    return key.name();
  }

  /** Returns the namespace that the object was applied with. */
  public Namespace namespace() {
    return Namespace.of(manifest);
  }

  /** Returns the manifest's {@code spec}, which describes the desired state. */
  public JsonNode spec() {
    return manifest.path("spec");
  }

  /** Returns the spec of this Job or, for a CronJob, the spec in its Job template. */
  public JsonNode jobSpec() {
    return key.kind() == Kind.CRON_JOB ? spec().path("jobTemplate").path("spec") : spec();
  }

  /** Returns the container of the pod template. */
  public JsonNode container() {
    return jobSpec().at("/template/spec/containers/0");
  }

  /**
   * Returns Complete or Failed for a finished Job. Returns empty for an unfinished Job and for a
   * CronJob.
   */
  public Optional<ConditionType> end() {
    List<String> conditions = status.path("conditions").findValuesAsText("type");
    return Stream.of(ConditionType.COMPLETE, ConditionType.FAILED)
        .filter(end -> conditions.contains(end.text()))
        .findFirst();
  }

  /**
   * A request to delete an object. The object stays in the store until the coordinator has carried
   * the request out.
   */
  public record Deletion(Instant requestedAt, Policy policy) {
    /**
     * Says what happens to the Jobs and workers of a deleted object, like Kubernetes' {@code
     * propagationPolicy}.
     */
    public enum Policy implements KubernetesWord {
      /**
       * The object is removed at once, and the Jobs and workers that it owns are removed
       * afterwards.
       */
      BACKGROUND,
      /** The object is removed only after all the Jobs and workers that it owns are gone. */
      FOREGROUND,
      /** The object is removed, and its Jobs and workers remain without an owner. */
      ORPHAN
    }
  }

  /**
   * Refers to the object that owns a Job or a worker, like a controller reference in Kubernetes.
   * Deleting the owner normally deletes what it owns.
   */
  public record Owner(ObjectKey key, String uid) {}
}
