package io.gleaner.coordinator.applied.display;

import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerRecord.PodPhase;
import io.gleaner.coordinator.applied.objects.WorkerRecord.ProgramRun;
import io.gleaner.coordinator.controller.job.CompletionSlot;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Sample objects and workers with fixed timestamps. */
@NullMarked
final class Examples {
  static final Instant NOW = Instant.parse("2026-03-02T10:30:00Z");

  private Examples() {}

  static StoredObject object(Kind kind, String name, String spec, String status) {
    String manifest =
        "{\"apiVersion\":\"%s\",\"kind\":\"%s\",\"metadata\":{\"name\":\"%s\",\"labels\":{\"a\":\"b\"}},\"spec\":%s}"
            .formatted(kind.apiVersions().get(0), kind.text(), name, spec);
    return new StoredObject(
        new ObjectKey(kind, name),
        "uid-" + name,
        7,
        1,
        NOW.minusSeconds(90),
        Json.of(manifest),
        Json.of(status),
        null,
        null);
  }

  static StoredObject owned(StoredObject object, StoredObject by) {
    return new StoredObject(
        object.key(),
        object.uid(),
        object.resourceVersion(),
        object.generation(),
        object.createdAt(),
        object.manifest(),
        object.status(),
        by.asOwner(),
        null);
  }

  static final String TEMPLATE =
      "\"template\":{\"spec\":{\"restartPolicy\":\"Never\",\"containers\":[{\"name\":\"pi\","
          + "\"image\":\"perl:5.34.0\",\"command\":[\"perl\",\"-wle\",\"print 3\"]}]}}";

  static StoredObject pi() {
    return object(
        Kind.JOB,
        "pi",
        "{\"backoffLimit\":4," + TEMPLATE + "}",
        "{\"startTime\":\"2026-03-02T10:28:30Z\",\"completionTime\":\"2026-03-02T10:29:35Z\","
            + "\"succeeded\":1,\"conditions\":[{\"type\":\"Complete\",\"status\":\"True\","
            + "\"reason\":\"CompletionsReached\",\"message\":\"Reached expected number of succeeded"
            + " pods\",\"lastTransitionTime\":\"2026-03-02T10:29:35Z\"}],"
            + "\"controller\":{\"settled\":[]}}");
  }

  static List<Event> told() {
    String from = "job-controller";
    return List.of(
        new Event(
            Event.Type.WARNING,
            "FailedCreate",
            from,
            "Error creating: no",
            NOW.minusSeconds(60),
            NOW.minusSeconds(25),
            3),
        Event.of(
            Event.Type.NORMAL,
            from,
            "SuccessfulCreate",
            "Created pod: pi-x",
            NOW.minusSeconds(90)));
  }

  static StoredObject queue() {
    return object(
        Kind.WORK_QUEUE_JOB,
        "queue-of-thumbs",
        "{\"parallelism\":4," + TEMPLATE + "}",
        "{\"startTime\":\"2026-03-02T10:28:30Z\",\"active\":4,\"ready\":4}");
  }

  static StoredObject hello() {
    return object(
        Kind.CRON_JOB,
        "hello",
        "{\"schedule\":\"* * * * *\",\"jobTemplate\":{\"spec\":{" + TEMPLATE + "}}}",
        "{\"lastScheduleTime\":\"2026-03-02T10:29:00Z\",\"active\":[{\"name\":\"hello-1\"}]}");
  }

  static WorkerRecord worker(
      StoredObject job, String suffix, PodPhase phase, @Nullable ProgramRun run) {
    return new WorkerRecord(
        job.key().name() + "-" + suffix,
        "w-" + suffix,
        new Owner(job.key(), job.uid()),
        0,
        CompletionSlot.ANY,
        NOW.minusSeconds(85),
        null,
        "here",
        "/logs/" + suffix,
        phase,
        phase == PodPhase.BACKING_OFF ? 2 : 0,
        run,
        null,
        null);
  }

  static ProgramRun run(@Nullable Integer code) {
    return new ProgramRun(
        4711, "t", NOW.minusSeconds(80), code == null ? null : NOW.minusSeconds(25), code);
  }
}
