package io.gleaner.coordinator.applied.client;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.RetryRequest;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Deletion;
import io.gleaner.coordinator.controller.job.spec.JobSpecJson;
import io.gleaner.failure.GleanerException;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Changes stored objects. If an object is changed concurrently, the edit is repeated on the new
 * version, so no change is lost.
 */
public record ObjectEditor(ObjectStore store) {
  /** Suspends or resumes an object. Throws if it is a Job that has already finished. */
  public void suspend(ObjectKey key, boolean suspend) {
    editUnfinished(key, suspend ? "suspend" : "resume", object -> suspended(object, suspend));
  }

  /**
   * Suspends an object, and lets what is running finish first. A CronJob always does that. Throws
   * for a plain Job, which has no items, and for a Job that has finished.
   */
  public void drain(ObjectKey key) {
    GleanerException.refuseIf(
        key.kind() == Kind.JOB,
        "%s has no items that could finish first. Suspend it without --finish.".formatted(key));
    editUnfinished(
        key,
        "suspend",
        object ->
            key.kind() == Kind.CRON_JOB
                ? suspended(object, true)
                : object
                    .edited("/spec", spec -> spec.put("suspend", true))
                    .edited(
                        "/metadata/annotations",
                        all -> all.put(StoredObject.FINISH_ANNOTATION, "true")));
  }

  /** Resumes an object if it exists, is suspended and has not finished. */
  public void resumeIfUnfinished(ObjectKey key) {
    if (store.get(key).filter(it -> it.spec().path("suspend").asBoolean()).isPresent()) {
      change(key, object -> object.end().isPresent() ? object : suspended(object, false));
    }
  }

  private static StoredObject suspended(StoredObject object, boolean suspend) {
    StoredObject edited = object.edited("/spec", spec -> spec.put("suspend", suspend));
    return edited.finishesRunningItems()
        ? edited.edited("/metadata/annotations", all -> all.remove(StoredObject.FINISH_ANNOTATION))
        : edited;
  }

  /**
   * Sets a Job's maximum number of workers. Throws for a CronJob and for a Job that has finished.
   */
  public void scale(ObjectKey key, int parallelism) {
    GleanerException.refuseIf(
        key.kind() == Kind.CRON_JOB,
        key + " has no workers of its own: scale its Jobs, or change its jobTemplate.");
    editSpec(
        key,
        "scale",
        spec -> {
          if (key.kind() == Kind.JOB) {
            JobSpecJson.fillCounts(spec);
          }
          spec.put("parallelism", parallelism);
        });
  }

  /** Removes a ConfigMap or Secret at once, or asks the coordinator to delete another object. */
  public void delete(ObjectKey key, Deletion.Policy policy, Instant now) {
    if (!deleteIfPresent(key, policy, now)) {
      throw ObjectNames.notFound(key);
    }
  }

  /** Like {@link #delete}, but returns false if there is no such object. */
  public boolean deleteIfPresent(ObjectKey key, Deletion.Policy policy, Instant now) {
    while (true) {
      StoredObject existing = store.get(key).orElse(null);
      if (existing == null) {
        return false;
      }
      if (key.kind().holdsData()) {
        store.remove(key, existing.uid());
        return true;
      }
      if (store.replace(existing.deleting(policy, now)).isPresent()) {
        return true;
      }
    }
  }

  /**
   * Asks the coordinator to retry the given dead letters, or all of them if the list is empty.
   * Returns the request's id.
   */
  public String retry(ObjectKey key, List<Long> indexes) {
    String id = UUID.randomUUID().toString();
    String request = new RetryRequest(id, indexes).text();
    change(
        key,
        it ->
            it.edited(
                "/metadata/annotations",
                annotations -> annotations.put(RetryRequest.ANNOTATION, request)));
    return id;
  }

  /**
   * Edits an object's spec. A finished Job is rejected, because no controller would act on the
   * change.
   */
  private void editSpec(ObjectKey key, String verb, Consumer<ObjectNode> edit) {
    editUnfinished(key, verb, object -> object.edited("/spec", edit));
  }

  private void editUnfinished(ObjectKey key, String verb, UnaryOperator<StoredObject> edit) {
    GleanerException.refuseIf(
        key.kind().holdsData(), "%s runs nothing, so there is nothing to %s.".formatted(key, verb));
    change(
        key,
        object -> {
          if (object.end().isPresent()) {
            throw GleanerException.permanent(
                "%s has ended (%s): there is nothing to %s."
                    .formatted(key, object.end().get().text(), verb));
          }
          return edit.apply(object);
        });
  }

  private void change(ObjectKey key, UnaryOperator<StoredObject> edit) {
    while (true) {
      StoredObject existing = ObjectNames.object(store, key);
      StoredObject wanted = edit.apply(existing);
      if (wanted.equals(existing) || store.replace(wanted).isPresent()) {
        return;
      }
    }
  }
}
