package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.client.AppliedItems;
import io.gleaner.coordinator.applied.loop.WorkQueueContext.QueueServers;
import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.MemoryStore;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.ObjectStore;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.applied.objects.WorkerStore;
import io.gleaner.coordinator.applied.objects.WorkerStore.LeadReply;
import io.gleaner.coordinator.concurrent.StopToken;
import io.gleaner.coordinator.controller.job.JobStatus;
import io.gleaner.coordinator.controller.job.spec.JobStatusJson;
import io.gleaner.coordinator.job.session.LedgerCalls;
import io.gleaner.coordinator.job.session.QueueAccess;
import io.gleaner.endpoint.Endpoints;
import io.gleaner.failure.Notices;
import io.gleaner.ledger.MemoryLedgerServer;
import io.gleaner.notation.JobName;
import io.gleaner.queue.MemoryQueue;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A test fixture with an in-memory store, fake programs, a manual clock and a coordinator that can
 * be replaced.
 */
@NullMarked
final class Town {
  final MemoryStore store = new MemoryStore();
  final MemoryLedgerServer ledger = new MemoryLedgerServer();
  final MemoryQueue queue = new MemoryQueue("gleaner.q");
  volatile Instant now = Instant.parse("2026-03-01T10:00:30Z");
  final FakeRunner runner = new FakeRunner(() -> now);
  final List<String> said = new CopyOnWriteArrayList<>();
  Path folder = Path.of("/no/such/folder");
  String node = "host";
  private int coordinators;
  private CoordinatorService service = coordinator();

  CoordinatorService coordinator() {
    return coordinator(new CrashingStores(Integer.MAX_VALUE, false));
  }

  CoordinatorService coordinator(CrashingStores stores) {
    coordinators++;
    return new CoordinatorService(
        stores.over((ObjectStore) store),
        stores.over((WorkerStore) store),
        stores.over(runner),
        setting(null),
        clock(),
        Notices.to(said::add));
  }

  /** Returns a context with an in-memory ledger and queue, which can serve one WorkQueueJob. */
  WorkQueueContext setting(@Nullable Instant embeddedSince) {
    return new WorkQueueContext(
        new MemoryServers(),
        Endpoints.of("amqp://u:secret@localhost:1", "redis://:secret@localhost:2"),
        embeddedSince,
        new AppliedItems(folder),
        List.of("gleaner"),
        "coordinator " + coordinators,
        node);
  }

  /** Takes over the leadership, and returns the stores with the new token. */
  Leader stores() {
    return stores(new CrashingStores(Integer.MAX_VALUE, false));
  }

  Leader stores(CrashingStores crash) {
    store.expireLead();
    LeadReply.Leading lead =
        (LeadReply.Leading) store.lead("leader " + ++coordinators, Duration.ofHours(1));
    return new Leader(
        crash.over((ObjectStore) store),
        crash.over((WorkerStore) store),
        crash.over(runner),
        "host",
        Notices.to(said::add),
        lead.token());
  }

  /** Replaces the coordinator with a new one, which crashes when {@code stores} says so. */
  void replaceBy(CrashingStores stores) {
    store.expireLead();
    service = coordinator(stores);
  }

  /** Runs one round of the coordinator. */
  void tick() {
    service.tick();
  }

  void stepDown() {
    service.stepDown();
  }

  /** Runs rounds until the store no longer changes. */
  void settle() {
    settle(this::tick);
  }

  void settle(Runnable round) {
    long before = -1;
    long after = store.awaitChange(0, Duration.ZERO);
    for (int i = 0; i < 50 && after != before; i++) {
      round.run();
      before = after;
      after = store.awaitChange(0, Duration.ZERO);
    }
    assertThat(before).as("it settles").isEqualTo(after);
  }

  void pass(Duration time) {
    now = now.plus(time);
    settle();
  }

  ObjectKey job(String name, String spec) {
    ObjectKey key = new ObjectKey(Kind.JOB, name);
    String template =
        "\"template\": {\"spec\": {\"restartPolicy\": \"%s\", \"containers\": [{\"name\": \"c\","
            + " \"command\": [\"true\"]}]}}";
    boolean onFailure = spec.contains("OnFailure");
    String rest = spec.replace("OnFailure", "");
    apply(
        key,
        "{\"metadata\": {\"name\": \"%s\"}, \"spec\": {%s%s}}"
            .formatted(
                name,
                rest.isEmpty() ? "" : rest + ", ",
                template.formatted(onFailure ? "OnFailure" : "Never")));
    return key;
  }

  void apply(ObjectKey key, String manifest) {
    create(key, manifest);
    settle();
  }

  void create(ObjectKey key, String manifest) {
    store.create(StoredObject.created(key, "uid of " + key.name(), now, Json.of(manifest), null));
  }

  /**
   * Returns a WorkQueueJob's manifest with three workers and two items, unless {@code spec} sets
   * those fields.
   */
  static String queueManifest(String spec) {
    return "{\"metadata\": {\"name\": \"q\"}, \"spec\": {"
        + spec
        + (spec.contains("parallelism") ? "" : "\"parallelism\": 3, ")
        + (spec.contains("items") ? "" : "\"items\": {\"list\": [\"2\", \"3\"]}, ")
        + "\"template\": {\"spec\": {\"containers\":"
        + " [{\"name\": \"c\", \"command\": [\"true\"]}]}}}}";
  }

  void change(ObjectKey key, UnaryOperator<StoredObject> change) {
    StoredObject there = store.get(key).orElseThrow();
    assertThat(store.replace(change.apply(there))).isPresent();
    settle();
  }

  /** Returns a copy of the object in which one field of the spec has the given JSON value. */
  StoredObject spec(StoredObject object, String field, String value) {
    ObjectNode manifest = object.manifest().deepCopy();
    manifest.withObjectProperty("spec").set(field, Json.value(value));
    return object.withManifest(manifest);
  }

  JobStatus status(ObjectKey key) {
    return JobStatusJson.read(store.get(key).orElseThrow().status());
  }

  /**
   * Returns the object's events, each as a line with its type, reason, count, source and message.
   */
  List<String> told(ObjectKey key) {
    return store.events(store.get(key).orElseThrow().uid()).stream()
        .map(event ->
            "%s %s x%d %s: %s"
                .formatted(
                    event.type().text(),
                    event.reason(),
                    event.count(),
                    event.from(),
                    event.message()))
        .toList();
  }

  List<WorkerRecord> workers() {
    return store.workers();
  }

  List<WorkerRecord> running() {
    return workers().stream().filter(w -> w.phase() == WorkerRecord.PodPhase.RUNNING).toList();
  }

  void end(WorkerRecord worker, int exitCode) {
    runner.end(worker, exitCode);
    settle();
  }

  private Clock clock() {
    return new Clock() {
      @Override
      public ZoneId getZone() {
        return ZoneOffset.UTC;
      }

      @Override
      public Clock withZone(ZoneId zone) {
        return this;
      }

      @Override
      public Instant instant() {
        return now;
      }
    };
  }

  private final class MemoryServers implements QueueServers {
    @Override
    public QueueAccess queue(JobName job, Notices notices) {
      return new QueueAccess(queue.admin(), queue::publisher);
    }

    @Override
    public LedgerCalls ledger(JobName job, StopToken stopToken, Notices notices) {
      return new LedgerCalls(ledger.connect(), false, stopToken, notices);
    }
  }
}
