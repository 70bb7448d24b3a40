package io.gleaner.coordinator.cli.kubectl;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.JsonPathTemplate;
import io.gleaner.coordinator.applied.display.ObjectJson;
import io.gleaner.coordinator.applied.display.Table;
import io.gleaner.coordinator.applied.display.Tables;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.StoredObject.Owner;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The objects or the workers of one kind, as they were read.
 *
 * @param jobs the owners of the workers, whose templates supply the workers' labels
 */
public record ListedObjects(
    Kind type,
    List<StoredObject> objects,
    List<WorkerRecord> workers,
    Map<Owner, StoredObject> jobs) {
  static ListedObjects of(Kind type, List<StoredObject> objects) {
    return new ListedObjects(type, objects, List.of(), Map.of());
  }

  Table table(Instant now) {
    return switch (type) {
      case JOB -> Tables.jobs(objects, now);
      case CRON_JOB -> Tables.cronJobs(objects, now);
      case WORK_QUEUE_JOB -> Tables.workQueueJobs(objects, now);
      case WORKER -> Tables.workers(workers, now);
      case CONFIG_MAP -> Tables.configMaps(objects, now);
      case SECRET -> Tables.secrets(objects, now);
    };
  }

  List<ObjectKey> keys() {
    return Stream.concat(
            objects.stream().map(StoredObject::key),
            workers.stream().map(worker -> new ObjectKey(Kind.WORKER, worker.name())))
        .toList();
  }

  List<ObjectNode> json() {
    return Stream.concat(objects.stream().map(ObjectJson::of), workers.stream().map(this::json))
        .toList();
  }

  private ObjectNode json(WorkerRecord worker) {
    return ObjectJson.of(worker, jobs.get(worker.owner()));
  }

  /** Sorts by the value of a field. Whole numbers are compared as numbers. */
  ListedObjects sortedBy(JsonPathTemplate field) {
    Comparator<JsonNode> order =
        Comparator.comparing(
            field::render,
            Comparator.comparingInt(
                    (String value) -> value.matches("[0-9]*") ? value.length() : Integer.MAX_VALUE)
                .thenComparing(Comparator.naturalOrder()));
    return new ListedObjects(
        type,
        objects.stream()
            .sorted(Comparator.comparing((StoredObject it) -> ObjectJson.of(it), order))
            .toList(),
        workers.stream()
            .sorted(Comparator.comparing((WorkerRecord it) -> json(it), order))
            .toList(),
        jobs);
  }

  /** Returns what is new or has changed, followed by the last state of what is gone. */
  ListedObjects eventsSince(ListedObjects before) {
    return new ListedObjects(
        type,
        events(before.objects, objects, StoredObject::uid),
        events(before.workers, workers, WorkerRecord::name),
        jobs);
  }

  private static <T> List<T> events(List<T> before, List<T> now, Function<T, String> id) {
    Set<String> there = now.stream().map(id).collect(Collectors.toSet());
    return Stream.concat(
            now.stream().filter(one -> !before.contains(one)),
            before.stream().filter(gone -> !there.contains(id.apply(gone))))
        .toList();
  }
}
