package io.gleaner.coordinator.control;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.job.JobCondition.ConditionType;
import io.gleaner.item.KubernetesWord;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An object as it is kept.
 *
 * @param uid its identity, without blanks: another object that gets its name later has another one
 * @param resourceVersion grows with every change of anything in the store; 0 before it is kept
 * @param generation from 1; grows with every change of {@code spec}
 * @param manifest what was sent, as a checked manifest has it. Not to be changed
 * @param status what has become of it, empty at first. Not to be changed
 * @param owner what it belongs to; null if to nothing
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
  /** An object to be created. */
  public static StoredObject created(
      ObjectKey key, String uid, Instant now, ObjectNode manifest, @Nullable Owner owner) {
    return new StoredObject(key, uid, 0, 1, now, manifest, manifest.objectNode(), owner, null);
  }

  /** The same with another manifest. */
  public StoredObject withManifest(ObjectNode changed) {
    long next = changed.path("spec").equals(spec()) ? generation : generation + 1;
    return new StoredObject(
        key, uid, resourceVersion, next, createdAt, changed, status, owner, deletion);
  }

  /** The same with a change of the object at a JSON pointer into its manifest. */
  public StoredObject edited(String pointer, Consumer<ObjectNode> edit) {
    ObjectNode changed = manifest.deepCopy();
    edit.accept(changed.withObject(pointer));
    return withManifest(changed);
  }

  /** The same with another status. */
  public StoredObject withStatus(ObjectNode changed) {
    return new StoredObject(
        key, uid, resourceVersion, generation, createdAt, manifest, changed, owner, deletion);
  }

  /** The same, to be deleted. Asked again, the policy changes, and the time stays. */
  public StoredObject deleting(Deletion.Policy policy, Instant now) {
    Deletion asked = new Deletion(deletion == null ? now : deletion.requestedAt(), policy);
    return new StoredObject(
        key, uid, resourceVersion, generation, createdAt, manifest, status, owner, asked);
  }

  /** The same, belonging to nothing. */
  public StoredObject orphaned() {
    return new StoredObject(
        key, uid, resourceVersion, generation, createdAt, manifest, status, null, deletion);
  }

  /** The same as of a version of the store. */
  public StoredObject at(long version) {
    return new StoredObject(
        key, uid, version, generation, createdAt, manifest, status, owner, deletion);
  }

  /** This object as the owner of others. */
  public Owner asOwner() {
    return new Owner(key, uid);
  }

  /** Whether it belongs to that object. */
  public boolean belongsTo(StoredObject other) {
    return other.asOwner().equals(owner);
  }

  /** Its name. */
  public String name() {
    return key.name();
  }

  /** What is wanted of it. */
  public JsonNode spec() {
    return manifest.path("spec");
  }

  /** The spec of its Jobs: a CronJob's template has it. */
  public JsonNode jobSpec() {
    return key.kind() == Kind.CRON_JOB ? spec().path("jobTemplate").path("spec") : spec();
  }

  /** The container of its Jobs' template. */
  public JsonNode container() {
    return jobSpec().at("/template/spec/containers/0");
  }

  /** How a Job has ended, Complete or Failed; empty while it has not, and for a CronJob. */
  public Optional<ConditionType> end() {
    List<String> conditions = status.path("conditions").findValuesAsText("type");
    return Stream.of(ConditionType.COMPLETE, ConditionType.FAILED)
        .filter(end -> conditions.contains(end.text()))
        .findFirst();
  }

  /** Since when an object is to be deleted. It stays until what goes with it is removed. */
  public record Deletion(Instant requestedAt, Policy policy) {
    /** Kubernetes: {@code propagationPolicy}. */
    public enum Policy implements KubernetesWord {
      /** The object goes at once, what belongs to it afterwards. */
      BACKGROUND,
      /** The object goes when everything that belongs to it is gone. */
      FOREGROUND,
      /** What belongs to the object stays, and belongs to nobody any more. */
      ORPHAN
    }
  }

  /** What an object or a worker belongs to, and goes with: its controller, to Kubernetes. */
  public record Owner(ObjectKey key, String uid) {}
}
