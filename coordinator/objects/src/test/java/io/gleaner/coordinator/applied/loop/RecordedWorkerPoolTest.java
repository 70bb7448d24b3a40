package io.gleaner.coordinator.applied.loop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import io.gleaner.coordinator.applied.objects.Event;
import io.gleaner.coordinator.applied.objects.Json;
import io.gleaner.coordinator.applied.objects.Kind;
import io.gleaner.coordinator.applied.objects.ObjectKey;
import io.gleaner.coordinator.applied.objects.StoredObject;
import io.gleaner.coordinator.applied.objects.WorkerRecord;
import io.gleaner.coordinator.controller.job.JobCondition;
import io.gleaner.coordinator.controller.job.JobCondition.ConditionType;
import io.gleaner.coordinator.launch.WorkerPool;
import io.gleaner.ledger.JobSnapshot;
import io.gleaner.ledger.Phase;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@NullMarked
class RecordedWorkerPoolTest {
  private static final ObjectKey QUEUE = new ObjectKey(Kind.WORK_QUEUE_JOB, "q");
  private final Town town = new Town();
  private final FakeLedger ledger = new FakeLedger();
  private RecordedWorkerPool pool = pool("");

  @Test
  void workersStartOnceTheQueueIsThere() {
    ledger.ready = false;
    settle();
    assertThat(town.running()).isEmpty();

    ledger.ready = true;
    settle();

    assertThat(town.running()).hasSize(3);
    assertThat(town.running()).allSatisfy(w -> assertThat(w.uid()).startsWith(w.name() + "-"));
  }

  @Test
  void itIsCompleteOnceItsResultsAreCollected() {
    settle();
    ledger.is(Phase.COMPLETE, "", 10, 0);
    endAll(0);

    assertThat(is(ConditionType.SUCCESS_CRITERIA_MET)).isTrue();
    assertThat(is(ConditionType.COMPLETE)).isFalse();
    assertThat(pool.status()).isEqualTo(new WorkerPool.Status(0, true, Optional.empty()));

    assertThat(pool.settle(ledger.summary())).isTrue();

    assertThat(is(ConditionType.COMPLETE)).isTrue();
    assertThat(town.status(QUEUE).succeeded()).isEqualTo(3);
    assertThat(condition(ConditionType.COMPLETE).message()).isEqualTo("All items are done: 10");
    assertThat(stored().status().toString()).contains("\"done\":10", "/results-uid_of_q\"");
  }

  @Test
  void itFailsForTheLedgersReason() {
    settle();
    ledger.is(Phase.FAILED, "FailedItems", 8, 2);
    endAll(3);
    assertThat(pool.settle(ledger.summary())).isTrue();

    JobCondition failed = condition(ConditionType.FAILED);
    assertThat(failed.reason()).isEqualTo("FailedItems");
    assertThat(failed.message()).isEqualTo("2 of 10 items failed for good");
  }

  @Test
  void aWorkersEndWaitsForTheLedgersWord() {
    settle();
    JobSnapshot before = ledger.summary();
    town.runner.end(town.running().get(0), 3);
    pool.tick(before, true, town.now);
    assertThat(is(ConditionType.FAILURE_TARGET)).as("by what was seen before").isFalse();
    pool.hold(null);
    assertThat(is(ConditionType.FAILURE_TARGET)).as("without the ledger").isFalse();

    ledger.is(Phase.FAILED, "FailurePolicy", 0, 1);
    settle();

    assertThat(condition(ConditionType.FAILURE_TARGET).reason()).isEqualTo("FailurePolicy");
  }

  @Test
  void anExitCodeThatTheLedgerDoesNotStandByIsNoSuccess() {
    settle();

    end(town.running().get(0), 0);

    assertThat(town.status(QUEUE).succeeded()).isZero();
    assertThat(town.status(QUEUE).failed()).isZero();
    assertThat(town.running()).hasSize(3);
  }

  @Test
  void aFailureOfItsWorkersIsToldToTheLedger() {
    pool = pool("\"backoffLimit\": 0, ");
    settle();
    WorkerRecord worker = town.running().get(0);

    end(worker, 1);

    assertThat(pool.status().failure()).contains("BackoffLimitExceeded");
    assertThat(ledger.revoked).containsExactly(worker.uid());
    assertThat(is(ConditionType.FAILED)).as("its ledger has not ended").isFalse();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aWorkerThatDiesWithItemsIsReplacedAtOnceAndCountsUnlessOneFails(boolean deadLetter) {
    pool = pool("\"backoffLimit\": 0, ");
    settle();
    ledger.held = List.of(2L, 3L);
    WorkerRecord worker = town.running().get(0);
    end(worker, 137);

    assertThat(town.running()).hasSize(3);
    assertThat(pool.status().failure()).isEmpty();
    assertThat(warnings())
        .containsExactly(
            "worker " + worker.uid() + " was killed by signal 9 while it held items 3-4.");

    ledger.endedItems.set(2, 4);
    ledger.deadLetters.set(3, deadLetter);
    ledger.is(Phase.ACTIVE, "", deadLetter ? 1 : 2, deadLetter ? 1 : 0);
    town.now = town.now.plusSeconds(1);
    settle();

    assertThat(pool.status().failure())
        .isEqualTo(deadLetter ? Optional.empty() : Optional.of("BackoffLimitExceeded"));
  }

  @Test
  void theWaitAfterADeathWithoutItemsIsReported() {
    settle();
    end(town.running().get(0), 1);

    assertThat(town.running()).hasSize(2);
    assertThat(warnings())
        .last()
        .isEqualTo(
            "waiting 10 s before starting another worker (failed workers: 1, back-off limit: 6).");
  }

  private List<String> warnings() {
    return town.store.events(stored().uid()).stream()
        .filter(event -> event.type() == Event.Type.WARNING)
        .map(Event::message)
        .toList();
  }

  @Test
  void aDoneJobCannotFailAnyMore() {
    pool = pool("\"backoffLimit\": 0, ");
    settle();
    ledger.is(Phase.COMPLETE, "", 10, 0);

    endAll(1);
    assertThat(pool.settle(ledger.summary())).isTrue();

    assertThat(is(ConditionType.COMPLETE)).isTrue();
    assertThat(is(ConditionType.FAILED)).isFalse();
  }

  @Test
  void theDeadlineIsToldToTheLedger() {
    pool = pool("\"activeDeadlineSeconds\": 60, ");
    settle();

    town.now = town.now.plusSeconds(60);
    settle();

    assertThat(pool.status().failure()).contains("DeadlineExceeded");
  }

  @Test
  void aSuspendedJobLetsGoAndIsTakenUpAgain() {
    settle();
    change(object -> with(object, "\"suspend\": true, "));

    assertThat(ledger.suspended).isTrue();
    assertThat(pool.status().atWork()).isEqualTo(3);
    assertThat(town.runner.stopped).hasSize(3);
    endAll(75);

    assertThat(is(ConditionType.SUSPENDED)).isTrue();
    assertThat(town.status(QUEUE).failed()).isZero();
    assertThat(town.status(QUEUE).startTime()).isNull();
    assertThat(pool.status()).isEqualTo(new WorkerPool.Status(0, true, Optional.empty()));
    assertThat(town.workers()).isEmpty();

    change(object -> with(object, "\"suspend\": false, "));

    assertThat(ledger.suspended).isFalse();
    assertThat(town.running()).hasSize(3);
    assertThat(town.status(QUEUE).startTime()).isNotNull();
  }

  @Test
  void parallelismChangesUpAndDown() {
    settle();

    change(object -> with(object, "\"parallelism\": 5, "));
    assertThat(town.running()).hasSize(5);

    change(object -> with(object, "\"parallelism\": 1, "));
    assertThat(town.runner.stopped).hasSize(4);
  }

  @Test
  void retryOpensAFailedJobAgain() {
    settle();
    ledger.is(Phase.FAILED, "FailedItems", 8, 2);
    endAll(3);
    assertThat(pool.settle(ledger.summary())).isTrue();
    assertThat(is(ConditionType.FAILED)).isTrue();

    change(object -> asking(object));
    assertThat(ledger.putBack).as("a Job that has ended is opened before it runs").isEmpty();
    pool.answer(WorkQueueJob.of(stored()), stored().status());
    assertThat(ledger.putBack).containsExactly(4L);
    settle();

    assertThat(is(ConditionType.FAILED)).isFalse();
    assertThat(stored().status().toString()).contains("\"request\":\"r1\"");
    assertThat(town.running()).hasSize(3);

    ledger.is(Phase.COMPLETE, "", 10, 0);
    endAll(0);
    assertThat(pool.settle(ledger.summary())).isTrue();
    assertThat(is(ConditionType.COMPLETE)).isTrue();
    assertThat(ledger.putBack).as("once").containsExactly(4L);
  }

  @Test
  void workersOfServersThatAreGoneAreReplacedAndCountAsNoFailure() {
    pool = pool("\"backoffLimit\": 0, ");
    settle();
    List<WorkerRecord> old = town.running();

    town.now = town.now.plusSeconds(1);
    pool = pool(town.stores(), town.setting(town.now));
    settle();
    // The killed workers are seen to have ended only at the next poll.
    settle();

    assertThat(town.runner.killed)
        .containsExactlyInAnyOrderElementsOf(old.stream().map(WorkerRecord::uid).toList());
    assertThat(town.running()).hasSize(3).doesNotContainAnyElementsOf(old);
    assertThat(town.status(QUEUE).failed()).isZero();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aCoordinatorMayDieAtAnyPointAndNoWorkerIsDoubledOrLost(boolean afterTheAct) {
    int kills = 0;
    for (int acts = 1; acts < 200; acts++) {
      RecordedWorkerPoolTest one = new RecordedWorkerPoolTest();
      CrashingStores crash = new CrashingStores(acts, afterTheAct);
      one.pool = one.pool(one.town.stores(crash));
      boolean killed = false;
      try {
        one.settle();
      } catch (CrashingStores.Killed e) {
        killed = true;
        kills++;
        one.pool = one.pool(one.town.stores());
        one.settle();
      }
      assertThat(one.town.running()).as("killed at act %d", acts).hasSize(3);
      assertThat(one.town.runner.runs).as("killed at act %d", acts).hasSize(3);
      if (!killed) {
        break;
      }
    }
    assertThat(kills).isGreaterThan(5);
  }

  private RecordedWorkerPool pool(String spec) {
    town.store.get(QUEUE).ifPresent(object -> town.store.remove(QUEUE, object.uid()));
    town.create(QUEUE, Town.queueManifest(spec));
    return pool(town.stores());
  }

  private RecordedWorkerPool pool(Leader stores) {
    return pool(stores, town.setting(null));
  }

  private RecordedWorkerPool pool(Leader stores, WorkQueueContext setting) {
    WorkerSupervisor supervisor = new WorkerSupervisor(stores);
    RecordedWorkers workers = new RecordedWorkers(stores, supervisor, stored().uid(), null);
    return new RecordedWorkerPool(stores, stored(), setting, workers, ledger, () -> town.now);
  }

  /** Runs the pool until the store no longer changes. */
  private void settle() {
    town.settle(() -> pool.tick(ledger.summary(), ledger.ready, town.now));
  }

  private void change(UnaryOperator<StoredObject> change) {
    assertThat(town.store.replace(change.apply(stored()))).isPresent();
    settle();
  }

  private void endAll(int exitCode) {
    town.running().forEach(worker -> end(worker, exitCode));
  }

  private void end(WorkerRecord worker, int exitCode) {
    town.runner.end(worker, exitCode);
    settle();
  }

  private static StoredObject with(StoredObject object, String spec) {
    return object.withManifest(Json.of(Town.queueManifest(spec)));
  }

  private static StoredObject asking(StoredObject object) {
    ObjectNode manifest = object.manifest().deepCopy();
    manifest.withObject("/metadata/annotations").put("gleaner.io/retry", "r1 4");
    return object.withManifest(manifest);
  }

  private StoredObject stored() {
    return town.store.get(QUEUE).orElseThrow();
  }

  private boolean is(ConditionType type) {
    return town.status(QUEUE).is(type);
  }

  private JobCondition condition(ConditionType type) {
    return town.status(QUEUE).condition(type).orElseThrow();
  }
}
