package io.gleaner.coordinator.applied.display;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.PodMetadata;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import org.jspecify.annotations.Nullable;

/** Converts objects and workers to the JSON that {@code get -o json} prints. */
public final class ObjectJson {
  private ObjectJson() {}

  /** Returns an object's manifest together with its generated metadata and its status. */
  public static ObjectNode of(StoredObject object) {
    ObjectNode json = object.manifest().deepCopy();
    ObjectNode metadata = json.withObjectProperty("metadata");
    metadata.put("creationTimestamp", seconds(object.createdAt()));
    metadata.put("generation", object.generation());
    metadata.put("resourceVersion", String.valueOf(object.resourceVersion()));
    metadata.put("uid", object.uid());
    if (object.deletion() != null) {
      metadata.put("deletionTimestamp", seconds(object.deletion().requestedAt()));
    }
    Owner owner = object.owner();
    if (owner != null) {
      ObjectNode reference = metadata.putArray("ownerReferences").addObject();
      reference.put("apiVersion", owner.key().kind().apiVersions().get(0));
      owner(owner, reference.put("blockOwnerDeletion", true).put("controller", true));
    }
    if (!object.key().kind().holdsData()) {
      // Hide the part of the status that is the controller's private bookkeeping.
      json.set("status", object.status().deepCopy().without(JobStatusJson.CONTROLLER));
    }
    return json;
  }

  /** Returns a worker with the labels that its Job gives it. The Job is null if it is gone. */
  public static ObjectNode of(WorkerRecord worker, @Nullable StoredObject job) {
    ObjectNode json = of(worker);
    PodMetadata.labels(worker, job).forEach(json.withObject("/metadata/labels")::put);
    boolean ready = worker.phase() == WorkerRecord.PodPhase.RUNNING;
    ObjectNode status = json.withObjectProperty("status");
    status
        .putArray("conditions")
        .addObject()
        .put("type", "Ready")
        .put("status", Description.trueOrFalse(ready));
    ObjectNode container = status.putArray("containerStatuses").addObject();
    container.put("name", job == null ? "worker" : job.container().path("name").asText());
    container.put("ready", ready).put("restartCount", worker.restarts());
    containerState(worker, status, container.putObject("state"));
    return json;
  }

  /**
   * Copies a worker's status into the container state, where scripts written for pods expect it.
   */
  private static void containerState(WorkerRecord worker, ObjectNode status, ObjectNode state) {
    if (worker.phase().isEnd()) {
      ObjectNode terminated = state.putObject("terminated").put("reason", worker.phase().text());
      terminated.setAll(status.deepCopy().retain("exitCode", "startedAt", "finishedAt"));
    } else if (worker.phase() == WorkerRecord.PodPhase.RUNNING) {
      state.set("running", status.deepCopy().retain("startedAt"));
    } else if (worker.configError() != null) {
      state
          .putObject("waiting")
          .put("reason", WorkerRecord.CONFIG_ERROR)
          .put("message", worker.configError());
    } else {
      boolean first = worker.phase() == WorkerRecord.PodPhase.PENDING;
      state.putObject("waiting").put("reason", first ? "ContainerCreating" : worker.phase().text());
    }
  }

  private static ObjectNode of(WorkerRecord worker) {
    ObjectNode json = JsonNodeFactory.instance.objectNode();
    json.put("apiVersion", "gleaner.io/v1").put("kind", "Worker");
    ObjectNode metadata = json.putObject("metadata");
    metadata.put("name", worker.name()).put("uid", worker.uid());
    metadata.put("creationTimestamp", seconds(worker.createdAt()));
    owner(worker.owner(), metadata.putArray("ownerReferences").addObject());
    json.putObject("spec").put("nodeName", worker.node()).put("logFile", worker.logFile());
    Integer index = worker.place().index();
    ObjectNode status = json.putObject("status");
    status.put("phase", worker.status()).put("restartCount", worker.restarts());
    if (index != null) {
      status.put("completionIndex", index);
    }
    ProgramRun run = worker.run();
    if (run != null) {
      status.put("pid", run.pid()).put("startedAt", seconds(run.startedAt()));
      if (run.finishedAt() != null) {
        status.put("finishedAt", seconds(run.finishedAt()));
      }
      if (run.exitCode() != null) {
        status.put("exitCode", run.exitCode());
      }
    }
    return json;
  }

  private static void owner(Owner owner, ObjectNode json) {
    json.put("kind", owner.key().kind().text()).put("name", owner.key().name());
    json.put("uid", owner.uid());
  }

  private static String seconds(Instant time) {
    return time.truncatedTo(ChronoUnit.SECONDS).toString();
  }
}
